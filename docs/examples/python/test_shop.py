from shop import checkout_page

from flags_mesh import FlagsClient


def test_the_flag_selects_the_new_checkout() -> None:
    assert checkout_page(FlagsClient.fixed({"new-checkout": True}), "ann") == "new"
