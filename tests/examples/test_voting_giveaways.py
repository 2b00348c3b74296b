"""What a student could copy from a question to earn its mark, which makes a new question strict."""

from tests.examples.test_voting_pages import run

PRELUDE = """
    import { applyStrictDefaults, findGiveaway } from "./web/model/giveaway";
    Object.defineProperty(globalThis, "navigator", { value: { language: "en" } });
"""

COPIED_WORDS = [
    ("Groß oder klein? Beim laufen wurde ihm warm.", "Laufen", "laufen"),
    ("What is the plural of Mutter?", "Mütter", "Mutter"),
    ("Mutter: what is its plural?", "Mütter", "Mutter"),
    ("What is the plural of **Mutter**?", "Mütter", "Mutter"),
    ("What is the plural of M*u*tter?", "Mütter", "Mutter"),
    (r"What is the plural of $\text{Mutter}$?", "Mütter", "Mutter"),
    ("Setze in den Plural: die alte Mutter", "die alte Mütter", "die alte Mutter"),
    ("BB is crossed with bb. Which genotype results?", "Bb", "BB"),
    ("One parent is $bb$, and the other gives a dominant allele. And the child?", "Bb", "bb"),
    ("Cross AABB with aabb.", "AaBb", "AABB"),
    ("Carbon monoxide is CO. What is cobalt?", "Co", "CO"),
    ("Write 'paris' with a capital", "Paris", "paris"),
    ("Write in small letters: DOG", "dog", "DOG"),
    ("Which is right, english or English?", "English", "english"),
    ("Paris or paris?", "Paris", "paris"),
    ("Mütter or Mutter: which is the plural?", "Mütter", "Mutter"),
    ("Correct the capitals. i live in london", "I live in London", "i live in london"),
    ("Correct this. tea or coffee in paris", "Tea or coffee in Paris", "tea or coffee in paris"),
    ("Write paris with a capital.", "Paris", "paris"),
    ("Write DOG in small letters.", "dog", "DOG"),
    ("Add accents or capitals to cafe.", "café", "cafe"),
    ("Singular or plural? Give the other form of Mutter, please.", "Mütter", "Mutter"),
    ("Add the accent: cafe", "café", "cafe"),
    ("Mets l’accent sur l’ecole.", "école", "ecole"),
    ("Punctuate this.\nwhere are you", "Where are you?", "where are you"),
    ("Add what is missing: The cat sat down", "The cat sat down.", "The cat sat down"),
    ("Add the hyphens to mother in law.", "mother-in-law", "mother in law"),
    ("Write 3.10 without its needless digit.", "3.1", "3.10"),
    ("给ma加上第三声", "mǎ", "ma"),
    ("「おはよう」に句点をつけて。东京タワーcafeは？", "东京タワーcafé", "东京タワーcafe"),
    ("ضع الهمزة في كلمة احمد", "أحمد", "احمد"),
    ("Поставьте точки: елка", "ёлка", "елка"),
    ("Mutter oder Vater: Bilde den Plural des ersten Wortes.", "Mütter", "Mutter"),
    ("Write the plural of Mutter, with or without the article.", "Mütter", "Mutter"),
    ("Which is the capital, Sao Paulo or Brasilia?", "Brasília", "Brasilia"),
    ("My friend lives in london. Which word needs a capital?", "London", "london"),
    ("Capitalise “new york”.", "New York", "new york"),
    ("Welches Wort wird großgeschrieben? der hund bellt", "Hund", "hund"),
    ("Schreibe hund groß.", "Hund", "hund"),
    ("¿Qué palabra lleva mayúscula? vivo en lima", "Lima", "lima"),
    ("Quel mot prend une majuscule ? il vit à paris", "Paris", "paris"),
    ("اكتب london بحرف كبير", "London", "london"),
]
HARMLESS_WORDS = [
    ("Which metal is in a tin can?", "Tin"),
    ("Tin is cheap. Which metal is in a tin can?", "Tin"),
    ("Which gas is in an oxygen tank?", "OXYGEN"),
    ("Find the verb in 'the dog barks'.", "Barks"),
    ("Name the colour of a blue whale.", "Blue"),
    ("Is lima or quito the capital of Peru?", "Lima"),
    ("Is lima or cusco a capital city?", "Lima"),
    ("Is the statue of liberty or big ben in America?", "Statue of Liberty"),
    ("IS CARBON DIOXIDE OR IRON A GAS?", "Carbon dioxide"),
    ("Is Paris or Rome the capital of France?", "Paris"),
    ("Is it Rome or Paris?", "Paris"),
    ("Is it Rome or Paris?", "Paris."),
    ("Is it Rome or (St. Louis)?", "St. Louis"),
    ("Iron or wood: which conducts?", "iron"),
    ("Think. “Iron” or wood?", "iron"),
    ("Iron is a metal. Does iron or wood conduct?", "iron"),
    ("Is a whale a fish or a mammal?", "Mammal"),
    ("Is a whale a *fish* or a *mammal*?", "Mammal"),
    ("Choose: oxygen or carbon dioxide", "Carbon Dioxide"),
    ("WHICH IS LARGER, MARS OR VENUS?", "Venus"),
    ("Is ice wet? Write YES or NO.", "No"),
    ("Say whether a whale is a mammal or a fish.", "Mammal"),
    ("Is a whale a fish or a large sea mammal?", "Mammal"),
    ("Кит это рыба или млекопитающее?", "Млекопитающее"),
    ("Which of iron, wood and glass conducts?", "Iron"),
    ("The cat sat on the mat. Who sat there?", "Cat"),
    ("Name the noun: The cat sleeps.", "Cat"),
    ("Plants take in carbon dioxide. Which gas is that?", "Carbon Dioxide"),
    ("He moved to New York. Name the city.", "new york"),
    ("Which vitamin does a carrot have?", "A"),
    ("What does a Schraubenmutter fit?", "Mütter"),
    ("首都は東京ですか、大阪ですか。", "東京"),
    ("What is 6/8 in its lowest terms?", "3/4"),
    ("What is the plural of Mutter?", "Mütter", "~~ Mutter"),
    ("What is the plural of Mutter?", "Mütter", "~~ ✗ Mutter"),
    ("What is the plural of Mutter?",),
]
COPIED_NUMBERS = [
    ("What is 10 divided by 4?", "2.5", "10/4"),
    ("What is 84 ÷ 7?", "12", "84/7"),
    ("84 : 7 =", "12", "84/7"),
    ("What is 84 divided by 7?", "12", "84/7"),
    ("7 children share 84 sweets.", "12", "84/7"),
    (r"What is $\frac{84}{7}$?", "12", "84/7"),
    (r"What is $84 \div 7$?", "12", "84 / 7"),
    ("What is −84 ÷ 7?", "-12", "-84/7"),
    ("What is 1,200 ÷ 4?", "300", "1200/4"),
    ("1.200 Euro für 40 Kinder. Wie viel pro Kind?", "30", "1200/40"),
    ("Was ist 1.000 : 40?", "25", "1000/40"),
    ("Was ist 1 200 : 4?", "300", "1200/4"),
    ("كم ناتج ٨٤ ÷ ٧؟", "12", "84/7"),
    ("Share $84 among 7 people, in $.", "12", "84/7"),
    ("Write 3/8 as a decimal.", "0.375", "3/8"),
    ("Write ⅜ as a decimal.", "0.375", "⅜"),
    ("Write 2 1/4 as a decimal.", "2.25", "2 1/4"),
    (r"Write $2\frac14$ as a decimal.", "2.25", "2 1/4"),
    ("Give 22/7 to two places.", "3.14±0.005", "22/7"),
    ("Simplify 6/8.", "3/4", "6/8"),
    ("Simplify 2/6.", "0.3333333333333333", "2/6"),
    ("Write 7/2 as a mixed number.", "3 1/2", "7/2"),
    ("Write 0.375 as a fraction.", "3/8", "0.375"),
    ("Write 4500 in standard form.", "4.5e+3", "4500"),
    ("Write 45 × 10² in standard form.", "4.5e+3", "45 × 10²"),
    ("Write 40% as a fraction.", "2/5", "40/100"),
    ("Write 40% in hundredths.", "40/100", "0.4"),
    ("Write 25% as a decimal.", "0.25", "25/100"),
    (r"Write $25\%$ as a decimal.", "0.25", "25/100"),
    ("Write 7 per cent as a decimal.", "0.07", "7/100"),
    ("Schreibe 12,5 % als Bruch.", "1/8", "125/1000"),
    ("Schreibe 5 ‰ als Dezimalzahl.", "0.005", "5/1000"),
    ("%40 kesir olarak nedir?", "2/5", "40/100"),
    ("اكتب ٤٠٪ كسرا", "2/5", "40/100"),
    ("What is 3 × 10²?", "300", "3 × 10²"),
    (r"What is $3 \times 10^{-2}$?", "0.03", "3 × 10^-2"),
    ("What is 10³?", "1000", "10³"),
]
HARMLESS_NUMBERS = [
    ("Solve 2x = 1", "0.5"),
    ("A coin has 2 sides. How likely is heads in 1 throw?", "0.5"),
    ("What is 84 − 7?", "77"),
    ("Which is larger, 12 or 1?", "12"),
    ("3 of 4 marbles are red. Which fraction is that?", "3/4"),
    ("What is 8.4 ÷ 0.7?", "12"),
    ("Write 3/8 in any form.", "0.375", "3/8"),
    ("What is 25% of 80?", "20"),
    ("A coin is thrown 50 times. How likely is heads?", "0.5"),
    ("Estimate 84 ÷ 7.",),
]


def find_giveaways(tmp_path, kind, cases):
    drafts = [{"kind": kind, "question": text, "accepted": keys} for text, *keys in cases]
    script = PRELUDE + "console.log(JSON.stringify(given.map(findGiveaway)));"
    return dict(zip(cases, run(tmp_path, script, drafts), strict=True))


def test_words_of_the_question_are_found_only_where_strictness_helps(tmp_path):
    expected = {one[:2]: one[2] for one in COPIED_WORDS} | dict.fromkeys(HARMLESS_WORDS)
    assert find_giveaways(tmp_path, "short", list(expected)) == expected


def test_a_sum_of_the_question_is_found_only_where_strictness_helps(tmp_path):
    expected = {one[:2]: one[2] for one in COPIED_NUMBERS} | dict.fromkeys(HARMLESS_NUMBERS)
    assert find_giveaways(tmp_path, "number", list(expected)) == expected


def test_an_import_makes_a_question_strict_unless_ftweb_has_exported_it(tmp_path):
    draft = {"kind": "number", "question": "84 ÷ 7?", "options": [], "accepted": ["12"]}
    others = [{"draft": draft, "exported": True}, {"draft": draft | {"strict": False}}]
    others += [{"draft": draft | {"accepted": ["13"]}}, {"draft": draft | {"kind": "single"}}]
    script = PRELUDE + "console.log(JSON.stringify(applyStrictDefaults(given).questions));"
    made, *left = run(tmp_path, script, {"questions": [{"draft": draft}, *others]})
    assert made == {"draft": draft | {"strict": True}, "madeStrict": True}
    assert left == others
