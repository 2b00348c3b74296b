"""``/metrics`` of a real bridge, read by Prometheus's own parser."""

from __future__ import annotations

import re
from pathlib import Path

from prometheus_client.parser import text_string_to_metric_families

from tests.bridge.conftest import Bridge, Tab


async def test_anybody_reads_counts_and_times_and_nothing_else(hosted: tuple[Bridge, Tab]) -> None:
    bridge, _ = hosted
    client = await bridge.join()
    await client.open_session()
    for _number in range(3):
        await client.request({"add": 1})
    families = text_string_to_metric_families((await bridge.get("/metrics")).text)
    samples = [sample for family in families for sample in family.samples]
    values = {sample.name: sample.value for sample in samples}
    assert values["ftweb_clients"] == 2
    assert values["ftweb_has_host"] == values["ftweb_bridges"] == 1
    assert values["ftweb_requests_pending"] == 0
    assert values["ftweb_request_duration_seconds_count"] == 3
    assert values["ftweb_request_duration_seconds_sum"] > 0
    assert {label for sample in samples for label in sample.labels} == {"le"}


async def test_an_apps_own_metrics_page_takes_precedence(bridge: Bridge, app_dir: Path) -> None:
    await bridge.stop()
    (app_dir / "pages" / "metrics").write_text("the app's own")
    (app_dir / "part-of-app.txt").write_text("pages/metrics")
    await bridge.start()
    assert (await bridge.get("/metrics")).text == "the app's own"
    assert "ftweb_clients 0" in (await bridge.get("/ftweb/metrics")).text


async def test_the_guide_lists_every_metric(bridge: Bridge) -> None:
    guide = (Path(__file__).parents[3] / "docs" / "reference/campus.md").read_text(encoding="utf-8")
    served = re.findall(r"# TYPE (ftweb_\w+)(?<!_created) ", (await bridge.get("/metrics")).text)
    assert set(re.findall(r"`(ftweb_\w+)`", guide)) == set(served)
