import type english from "../en/refusal";

export default {
  codeOld: "هذا الرابط لم يعد يعمل.",
  codeEnded: "انتهت الحصة التي كنت فيها.",
  lockedTitle: "الباب مقفل",
  lockedHow: "لا يمكن لأحد جديد الانضمام الآن. اطلب من المعلم فتح الباب.",
  removedTitle: "تم إخراجك",
  removedHow: "أخرج المعلم هذا الجهاز من الحصة. إن كان ذلك خطأً فأخبره.",
  tryAgain: "حاول مرة أخرى",
  numberTitle: "رقم هذا الجهاز",
  numberHow: "أظهره للمعلم إذا طلبه.",
} satisfies typeof english;
