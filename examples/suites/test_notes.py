from urllib.request import Request, urlopen


def test_a_note_is_stored() -> None:
    url = "http://notes:8000/python"
    urlopen(Request(url, b"hello", method="PUT"), timeout=10).close()
    with urlopen(url, timeout=10) as reply:
        assert reply.read() == b"hello"
