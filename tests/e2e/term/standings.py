"""Checks how far a student has got in self-paced work, on her phone and in the grid."""

from playwright.async_api import expect


async def expect_listed(phone, *standings):
    await expect(phone.get_by_test_id("paced-step").locator("small")).to_have_text(standings)


async def expect_in_grid(school, name, *standings):
    cells = school.get("paced-student").filter(has_text=name).locator("td")
    for at, standing in enumerate(standings):
        await expect(cells.nth(at)).to_have_attribute("data-standing", standing)
