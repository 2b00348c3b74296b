import type english from "../en/door";

export default {
  doorTitle: "الباب",
  doorLocked: "الباب مقفل: لا يمكن لأحد جديد الانضمام",
  doorLock: "أقفل الباب",
  doorUnlock: "افتح الباب",
  doorLockHow: "يبقى القادمون الجدد في الخارج. من هم في الداخل يمكنهم العودة دائمًا.",
  doorCode: "رمز جديد",
  doorCodeHow: "يتوقف الرمز والرابط القديمان عن العمل. من هم في الداخل يبقون.",
  doorCodeDone: "الرمز الجديد هو {}.",
  doorEnd: "أنهِ الحصة",
  doorEndHow: "يخرج الجميع، وتحصل الحصة التالية على رمز جديد.",
  doorEndSure: "نعم، أخرج الجميع",
  doorCall: "اعرض الأجهزة",
  doorCallHow: "يعرض كل هاتف رقمه لمدة دقيقة، لكي تُخرج الجهاز الصحيح.",
  doorPrivate: "يمكن للطالب الذي أُخرج أن يعود من نافذة خاصة، ما لم يكن الباب مقفلًا.",
  doorNobody: "لا يوجد أي جهاز.",
  doorFind: "ابحث عن رقم",
  doorRemove: "أخرِج",
  doorReadmit: "أعد إدخاله",
} satisfies typeof english;
