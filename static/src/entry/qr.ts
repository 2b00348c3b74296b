export { drawQr, outline } from "../client/qr";
