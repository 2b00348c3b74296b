export { drawMath } from "../text/math";
