"""The warnings before an app's data reaches its limits."""

from ftweb.app.disk.image import DiskImage
from ftweb.bridge.status.data_size import SizeWarnings
from ftweb.limits import DISK_FILES

PHOTO = bytes(3_000_000)


def make_disk(photos=0):
    disk = DiskImage()
    disk.databases = ["data/site.db"]
    disk.put("data/site.db", bytes(300_000))
    for number in range(photos):
        disk.put(f"media/2027/{number}.jpg", PHOTO)
    return disk


def test_each_threshold_is_reported_once_and_names_what_is_large():
    warnings, said = SizeWarnings(), {}
    for photos in range(9):
        disk = make_disk(photos)
        if warning := warnings.check_disk(disk):
            said[photos] = warning
        assert warnings.check_disk(disk) is None
    assert list(said) == [5, 7, 8]
    assert "60 % of its limit: 14.6 of 24 MiB" in said[5]
    assert "('media/' has 14.3 MiB, 'data/site.db' has 0.3 MiB)" in said[5]
    assert "ftweb database run" in said[5]


def test_a_start_warns_once_and_again_only_after_the_data_has_really_shrunk():
    warnings = SizeWarnings()
    assert warnings.check_disk(make_disk(8))
    for disk in (make_disk(7), make_disk(8), DiskImage(), make_disk(8), make_disk(6)):
        assert warnings.check_disk(disk) is None
    assert warnings.check_disk(make_disk(8))


def test_the_number_of_files_counts_and_escape_codes_are_spelt_out():
    disk = make_disk()
    for number in range(DISK_FILES // 2):
        disk.put(f"\x9b2J/{number}", b"")
    assert r"2501 of 5000 files ('\x9b2J/' has 2500," in SizeWarnings().check_disk(disk)
