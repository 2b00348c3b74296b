"""A PDF goes on the projector and on a phone, and a lesson gets handouts."""

import io

from PIL import Image
from playwright.async_api import expect

from tests.e2e.pdf import make_pdf, stream, write_pdf
from tests.e2e.term.steps import Chapter
from tests.e2e.uploads import make_upload
from tests.examples.term.packing import encode, unpack

LOCK = f"/ID [<00> <00>] /Encrypt << /Filter /Standard /V 1 /R 2 /P -4 /O <{0:064}> /U <{0:064}> >>"
SCAN = "/Subtype /Image /Width 8 /Height 8 /Filter /JPXDecode"
SCAN += " /ColorSpace /DeviceRGB /BitsPerComponent 8"
CORNER = "canvas => [...canvas.getContext('2d').getImageData(9, 9, 1, 1).data]"
ROWS = ["1", "2", "Which colour?", "3"]

chapter = Chapter()


def make_demanding_pdf():
    """Return slides with fonts that are not embedded, a red JPEG 2000, and a damaged one."""
    Image.new("RGB", (8, 8), "red").save(scan := io.BytesIO(), "JPEG2000")
    text = b"BT /Japanese 90 Tf 80 220 Td <93fa967b> Tj /Greek 90 Tf (ab) Tj ET"
    pages = [text, b"960 0 0 540 0 0 cm /P0 Do", b"960 0 0 540 0 0 cm /P1 Do"]
    return write_pdf(pages, [stream(scan.getvalue(), SCAN), stream(b"nothing", SCAN)])


@chapter.add_step
async def refuse_bad_files(school):
    get = school.get
    await school.begin_lesson("Optics")
    await school.press("to-edit")
    await school.unfold("material")
    refused = {
        "encrypted": make_upload("locked.pdf", make_pdf(1, LOCK)),
        "damaged": make_upload("half.pdf", make_pdf(9)[:1500]),
        "is empty": make_upload("none.pdf", b""),
        "501 slides": make_upload("long.pdf", make_pdf(501)),
        "Save the presentation as PDF": make_upload("talk.pptx", b"PK"),
    }
    await get("add-slides").set_input_files(list(refused.values()))
    for reason in refused:
        await expect(get("notice")).to_contain_text(reason)
    await expect(get("remove-slides")).to_have_count(0)


@chapter.add_step
async def put_a_question_between_slides(school):
    get = school.get
    rows = school.page.locator("#polls > li")
    await get("import").set_input_files(make_upload("Optics.pdf", make_demanding_pdf()))
    await expect(get("slides-ready")).to_contain_text("3 slides")
    await expect(get("notice")).to_contain_text("may lack parts: 3.")
    await get("ask-after").first.click()
    await get("new-question").fill("Which colour?")
    for at, text in enumerate(["Red", "Blue"]):
        await get("new-option").nth(at).fill(text)
    await school.press("save-poll")
    await expect(rows).to_contain_text(["1", "Which colour?", "2", "3"])
    await expect(get("new-question")).to_have_value("")
    await get("ask-after").nth(1).click()
    await get("question-after").select_option(label="Which colour?")
    await school.confirm()
    await expect(rows).to_contain_text(ROWS)
    await school.press_label("Enlarge: Slide 1")
    await expect(school.dialog.locator(".pdf-page")).to_have_attribute("data-drawn", "1")
    await school.close_dialog()


@chapter.add_step
async def add_handouts(school):
    get = school.get
    await school.page.route(
        "**/ftweb/files/**", lambda _: None
    )  # the upload lasts until it is cancelled
    await get("add-handout").set_input_files(make_upload("Answers.txt", b"Red"))
    await school.press("stop-upload")
    await expect(get("slides-progress")).to_have_count(0)
    await school.page.unroute("**/ftweb/files/**")
    await get("add-handout").set_input_files(make_upload("Übung 1.html", b"<p>Lenses"))
    await expect(get("handout")).to_have_text(["Übung 1.html"])
    await school.press("add-link")
    await get("link-address").fill("school.example/lenses")
    await school.confirm()
    await expect(get("handout").last).to_have_attribute("href", "https://school.example/lenses")
    await get("remove-handout").last.click()
    await expect(get("handout")).to_have_text(["Übung 1.html"])


@chapter.add_step
async def delete_the_lesson_and_undo(school):
    phone = await school.open_phone()
    assert not await school.read("'handouts' in c.state.lessons[c.state.lesson]")  # only selected
    await school.do("admit_class", run=await school.read("c.state.run.id"))
    await expect(phone.get_by_test_id("handouts")).to_have_count(1)
    await school.unfold("manage")
    await school.page.locator("#delete-lesson").click()
    await school.confirm()
    await expect(phone.get_by_test_id("handouts")).to_have_count(0)
    await expect(school.page.locator(".deleted-name")).to_contain_text("Optics")
    await school.press("undo-delete")
    await expect(school.page.locator("#polls > li")).to_contain_text(ROWS)
    members = unpack(encode(await school.save("save-lesson-file")))
    assert make_demanding_pdf() in members.values()
    assert b"<p>Lenses" in members.values()


@chapter.add_step
async def show_the_slides(school):
    get = school.get
    phone, held = school.phone, school.phone.get_by_test_id
    await get("select-poll").first.click()
    await expect(get("slide-page").get_by_role("img")).to_have_accessible_name("日本αβ")
    await expect(held("look-up")).to_have_count(1)
    await school.press("to-edit")
    await school.page.get_by_label("Show the slides on phones too").click()
    await expect(held("slide-text")).to_have_text("日本αβ")
    await held("handouts").locator("summary").press("Enter")
    async with phone.expect_download() as coming:
        await held("handout").press("Enter")
    assert (await coming.value).suggested_filename == "Übung 1.html"

    await school.press("to-present", "next")
    await expect(get("slide-page")).to_have_attribute("data-drawn", "2")
    assert await get("slide-page").get_by_role("img").evaluate(CORNER) == [255, 0, 0, 255]
    loaded = await phone.evaluate("performance.getEntriesByType('resource').map(one => one.name)")
    assert not [name for name in loaded if "/built/" in name]
    stored = [path for path in school.bridge.config.data_dir.rglob("*") if len(path.name) == 64]
    assert stored
    assert not any(b"%PDF" in path.read_bytes() for path in stored)


@chapter.add_step
async def remove_the_slides(school):
    get = school.get
    await school.confirm("to-edit", "remove-slides")
    await expect(get("thumbnail")).to_have_count(0)
    await expect(get("edit-poll")).to_have_text(["Which colour?"])
