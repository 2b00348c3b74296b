export { toXlsx } from "../text/xlsx";
export type { Cell, Sheet } from "../text/xlsx";
