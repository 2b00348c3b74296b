/** The phrases of a presenter's notices, by their English. */

export default {
  "Choose which results to keep": "اختر النتائج التي تبقى",
  "Results were set aside": "وُضعت نتائج جانبًا",
  "Changes were set aside": "وُضعت تغييرات جانبًا",
  "Some answers need a look": "بعض الإجابات تحتاج إلى مراجعة",
  "Phones have lost this laptop": "فقدت هواتف الاتصال بهذا الحاسوب",
  "A laptop needs a restart": "حاسوب يحتاج إلى إعادة تشغيل",
  "Results differ from the signed answers": "النتائج تختلف عن الإجابات الموقّعة",
  "A notice": "تنبيه",
  Later: "لاحقًا",
  Cancel: "إلغاء",
  Dismiss: "تجاهل",
  "Keep these results": "الإبقاء على هذه النتائج",
  "Keep these, and set the other results aside?": "هل تبقي على هذه وتضع النتائج الأخرى جانبًا؟",
  "Yes, keep these": "نعم، أبقِ على هذه",
  "Waiting for the laptops. Keep them all running.": "بانتظار الحواسيب. أبقِها كلها قيد التشغيل.",
  "Take these results": "اعتماد هذه النتائج",
  "Replace the phone’s results with those that the signed answers give?":
    "هل تستبدل بنتائج الهاتف نتائج الإجابات الموقّعة؟",
  "Yes, take these": "نعم، اعتمد هذه",
  "Waiting for the laptop. Keep it running.": "بانتظار الحاسوب. أبقِه قيد التشغيل.",
  "Leave them as they are": "تركها كما هي",
  "Leave the phone’s results, although they differ from the signed answers?":
    "هل تترك نتائج الهاتف مع أنها تختلف عن الإجابات الموقّعة؟",
  "Yes, leave them": "نعم، اتركها",
  "To look at it, run this in a terminal on that laptop:":
    "للاطلاع عليها شغّل هذا في الطرفية على ذلك الحاسوب:",
  "The laptops were used apart, and have different results.":
    "استُخدمت الحواسيب منفصلة، ونتائجها مختلفة.",
  "Nothing changes until you choose which to keep, and you can teach meanwhile.":
    "لا يتغير شيء حتى تختار، ويمكنك التدريس في الأثناء.",
  "The other results are set aside, not deleted.": "توضع النتائج الأخرى جانبًا ولا تُحذف.",
  "This laptop, {}, has": "هذا الحاسوب، {}، لديه",
  "Another laptop, {}, has": "حاسوب آخر، {}، لديه",
  "1 change of its own": "تغيير واحد خاص به",
  "{n} changes of its own": "تغييرات خاصة به عددها {n}",
  "changes of its own": "تغييرات خاصة به",
  "since {d}": "منذ {d}",
  "the last on {d}": "آخرها في {d}",
  "another version": "نسخة أخرى",
  "and 1 more": "وواحد آخر",
  "and {n} more": "و{n} أخرى",
  "The data of {} was set aside. It has": "وُضعت بيانات {} جانبًا. وفيها",
  "Phones had a class that {} lacks, so it was set aside there. It has":
    "كانت لدى الهواتف حصة ليست على {}، فوُضعت جانبًا هناك. وفيها",
  "They are not in the present results.": "وهي ليست في النتائج الحالية.",
  "That is not in the present results.": "وهذا ليس في النتائج الحالية.",
  "The app finds nothing in it that the present results lack.":
    "لا يجد التطبيق فيها شيئًا ينقص النتائج الحالية.",
  "They were added to the present results as far as possible.":
    "أُضيفت إلى النتائج الحالية قدر الإمكان.",
  "Its database and uploads are on that laptop, in {} and {}.":
    "قاعدة البيانات والملفات المرفوعة على ذلك الحاسوب، في {} و{}.",
  "Its database and uploads are on that laptop, in {}.":
    "قاعدة البيانات والملفات المرفوعة على ذلك الحاسوب، في {}.",
  "The network was split, and both sides went on.": "انقسمت الشبكة وواصل الطرفان العمل.",
  "1 change from the side of {} could not be merged safely": "تعذّر دمج تغيير واحد من جهة {} بأمان",
  "{n} changes from the side of {} could not be merged safely":
    "تعذّر دمج تغييرات عددها {n} من جهة {} بأمان",
  "People who logged in there may have to log in or sign up again.":
    "قد يحتاج من سجّل الدخول هناك إلى تسجيل الدخول أو إنشاء حساب من جديد.",
  "That side's data is on that laptop, in {} and {}.":
    "بيانات تلك الجهة على ذلك الحاسوب، في {} و{}.",
  "That side's data is on that laptop, in {}.": "بيانات تلك الجهة على ذلك الحاسوب، في {}.",
  "When devices met again,": "عندما التقت الأجهزة من جديد،",
  "1 request could not be added to the results": "تعذّرت إضافة طلب واحد إلى النتائج",
  "{n} requests could not be added to the results": "تعذّرت إضافة طلبات عددها {n} إلى النتائج",
  "1 request got a different answer": "تلقّى طلب واحد ردًا مختلفًا",
  "{n} requests got a different answer": "تلقّت طلبات عددها {n} ردًا مختلفًا",
  "and 1 request got a different answer": "وتلقّى طلب واحد ردًا مختلفًا",
  "and {n} requests got a different answer": "وتلقّت طلبات عددها {n} ردًا مختلفًا",
  "sent on {d} or earlier": "الإرسال في {d} أو قبله",
  "sent on {d}": "الإرسال في {d}",
  "sent from {d} to {d}": "الإرسال من {d} إلى {d}",
  "There was no room to list {n} more.": "لم تتسع القائمة لطلبات أخرى عددها {n}.",
  "The list is kept on {}, until {n} days after you dismiss this.":
    "تبقى القائمة على {} حتى {n} أيام بعد تجاهل هذا التنبيه.",
  "The list is kept on {}.": "تبقى القائمة على {}.",
  "{} has another version of the app than {}, so its pages may not work.":
    "على {} إصدار من التطبيق غير الذي على {}، فقد لا تعمل صفحاته.",
  "Stop ftweb on {}, and start it with the `ftweb bridge` command that {} shows.":
    "أوقف ftweb على {}، وشغّله بالأمر «ftweb bridge» الذي يعرضه {}.",
  "No data is lost.": "لا تضيع أي بيانات.",
  "This laptop's address has changed, and {n} of {n} devices have not found it.":
    "تغيّر عنوان هذا الحاسوب. الأجهزة التي لم تعثر عليه: {n} من {n}.",
  "Chrome does not let pages follow from a public address to a private one.":
    "لا يسمح كروم للصفحات بالانتقال من عنوان عام إلى عنوان خاص.",
  "Have students scan the QR code again, and leave their old pages open.":
    "اطلب من الطلاب مسح رمز QR مرة أخرى، وإبقاء صفحاتهم القديمة مفتوحة.",
  "Keep their pages open, and type this as the laptop's address on one of them:":
    "أبقِ صفحاتها مفتوحة، واكتب هذا عنوانًا للحاسوب على أحدها:",
  "The phone {} gave": "أعطى الهاتف {}",
  "The phones {} gave": "أعطت الهواتف {}",
  "One of your own devices gave": "أعطى أحد أجهزتك",
  "A phone that hosted while this laptop was away gave": "أعطى هاتف شغّل الصف في غياب هذا الحاسوب",
  "a result that differs from what this laptop computes.": "نتيجة تختلف عما يحسبه هذا الحاسوب.",
  "{n} results that differ from what this laptop computes.":
    "نتائج عددها {n} تختلف عما يحسبه هذا الحاسوب.",
  "The first is {}.": "أولاها {}.",
  "That phone hosts no more.": "لن يشغّل ذلك الهاتف الصف بعد الآن.",
  "These phones host no more.": "لن تشغّل هذه الهواتف الصف بعد الآن.",
  "Most likely one of the app's handlers is not repeatable.":
    "الأرجح أن إحدى دوال التطبيق لا تعطي النتيجة نفسها عند تكرارها.",
  "The app's handler {} ({}) is not repeatable, so its results cannot be checked. No phone is to blame. The terminal names the likely cause.":
    "دالة التطبيق {} ({}) لا تعطي النتيجة نفسها عند تكرارها، لذا يتعذر التحقق من نتائجها. لا ذنب لأي هاتف في ذلك. تذكر الطرفية السبب المرجّح.",
  "To keep it from hosting, let only your own devices run the class.":
    "لمنعه من ذلك اجعل أجهزتك وحدها تشغّل الصف.",
  "The results of the signed answers can no longer be taken: the results were edited since, or the laptop has missed a part of what followed.":
    "لم يعد ممكنًا اعتماد نتائج الإجابات الموقّعة: فقد عُدّلت النتائج بعدها، أو فات الحاسوب جزء مما تلا.",
  "The results that the signed answers give. Nothing that you did since is lost.":
    "النتائج التي تعطيها الإجابات الموقّعة. لا يضيع شيء مما فعلته بعدها.",
  "The results as they are now. They stay marked as differing.":
    "النتائج كما هي الآن. وتبقى موسومة بأنها مختلفة.",
};
