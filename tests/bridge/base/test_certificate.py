import pytest

from ftweb.bridge.base.certificate import load_certificate
from ftweb.errors import FtwebError
from tests.bridge.certificates import make_certificate

NAME = "vote.example.org"


def refusal(certfile, keyfile) -> str:
    with pytest.raises(FtwebError) as caught:
        load_certificate(certfile, keyfile)
    assert caught.value.code == "bad_certificate"
    return caught.value.message


@pytest.mark.parametrize(
    "how, said",
    [
        ({"days": (-9, -2)}, "expired on"),
        ({"days": (2, 9)}, "is not valid before"),
        ({"password": b"secret"}, "has a password"),
    ],
)
def test_an_unusable_pair_is_refused(tmp_path, how, said):
    assert said in refusal(*make_certificate(tmp_path, NAME, **how))


def test_wrong_files_are_named(tmp_path):
    cert, key = make_certificate(tmp_path, NAME)
    _, other = make_certificate(tmp_path / "other", NAME)
    assert f"The key in {other} does not match" in refusal(cert, other)
    assert f"{key} holds no certificate" in refusal(key, cert)
    assert f"{cert} holds no private key" in refusal(cert, None)
    assert "missing.pem cannot be read" in refusal(tmp_path / "missing.pem", key)
    assert "cannot be read" in refusal(cert, tmp_path)
    assert "names no host" in refusal(*make_certificate(tmp_path / "bare"))


def test_a_cut_or_damaged_file_is_refused(tmp_path):
    cert, key = make_certificate(tmp_path, NAME)
    for path in (cert, key):
        whole = path.read_bytes()
        for damaged in (b"", whole[:90], whole[:60] + whole[70:], whole.decode().encode("utf-16")):
            path.write_bytes(damaged)
            assert str(path) in refusal(cert, key)
        path.write_bytes(whole)


def test_both_may_be_in_one_file_written_on_windows(tmp_path):
    cert, key = make_certificate(tmp_path, NAME)
    cert.write_bytes((key.read_bytes() + cert.read_bytes()).replace(b"\n", b"\r\n"))
    assert load_certificate(cert, None).names == (NAME,)


def test_links_use_a_name_for_which_it_is_valid(tmp_path):
    names = ("localhost", "*.example.net", "192.0.2.9", NAME)
    certificate = load_certificate(*make_certificate(tmp_path, *names))
    assert certificate.best_name(["192.0.2.9"]) == "192.0.2.9"
    assert certificate.best_name(["192.0.2.7"]) == NAME
    assert certificate.covers("a.example.net")
    assert not certificate.covers("a.b.example.net")
    assert not certificate.covers("example.net")
