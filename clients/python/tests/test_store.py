from flags_mesh._store import Store


def change(stamp: int, enabled: bool) -> object:
    flag = {"key": "checkout", "version": f"{stamp:032x}", "enabled": enabled, "variations": {"on": True}}
    return {"root": f"root-{stamp}", "flags": [flag], "segments": [], "removed": {"flags": [], "segments": []}}


def test_a_late_change_with_an_older_version_does_not_undo_a_switch_off() -> None:
    store = Store()
    switches = []
    for stamp, enabled in [(2, False), (1, True), (3, True)]:
        store.take(change(stamp, enabled))
        switches.append(store.ruleset.definitions["flag", "checkout"]["enabled"])
    assert switches == [False, False, True]
