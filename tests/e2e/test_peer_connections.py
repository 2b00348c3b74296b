"""A remote makes thousands of peer connections in a lesson, and Chromium allows 500 at a time."""

from pathlib import Path

from tests.lan.diagnosis import chromium

SCRIPT = Path(__file__).parents[2] / "static" / "dist" / "rtc.js"

PREPARE_AND_END = """async ([source, count]) => {
    const url = URL.createObjectURL(new Blob([source], { type: "text/javascript" }));
    const { PeerConnections } = await import(url);
    let report;
    const connections = new PeerConnections(({ kind }) => kind !== "channel" && report(kind));
    // A collection runs beside the page, and this loop may outrun it. Unprompted, none comes.
    let patience = 300;
    for (let made = 0; made < count; ) {
        const link = `-${made}`;
        const kind = await new Promise(resolve => {
            report = resolve;
            connections.execute({ kind: "rtc", order: "prepare", link });
        });
        connections.execute({ kind: "rtc", order: "hangup", link });
        if (kind === "described") made++;
        else if (patience-- === 0) return made;
        else await new Promise(resolve => setTimeout(resolve, 10));
    }
    return count;
}"""


async def test_closed_connections_do_not_use_up_the_pages_allowance():
    async with chromium() as browser:
        page = await browser.new_page()
        assert await page.evaluate(PREPARE_AND_END, [SCRIPT.read_text("utf-8"), 700]) == 700
