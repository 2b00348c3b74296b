import type english from "../en/screen";

export default {
  screenTap: "المس هنا لتبقى الشاشة مضاءة. قد يوقف ذلك الموسيقى.",
  screenRefused: "قد يُقفل هذا الهاتف تلقائيًا. أوقف القفل التلقائي أو المس للمحاولة مجددًا.",
  screenOff: "ليس الآن",
} satisfies typeof english;
