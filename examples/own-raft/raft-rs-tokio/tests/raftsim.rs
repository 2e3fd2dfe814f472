#[test]
fn the_server_is_safe_and_live_under_faults() {
    // `--runs 2` keeps this test short. Remove that flag to run the full suite.
    raftsim_node::test(env!("CARGO_PKG_NAME"), &["library", "--runs", "2"]);
}

#[test]
fn the_elector_is_safe_and_live_under_faults() {
    raftsim_node::test_elector(env!("CARGO_BIN_EXE_elector"), &["elector"]);
}

#[test]
fn a_busy_leader_keeps_ticking() {
    raftsim_node::test(env!("CARGO_PKG_NAME"), &["tests/busy-leader.json"]);
}
