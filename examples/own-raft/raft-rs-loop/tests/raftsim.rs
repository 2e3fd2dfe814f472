#[test]
fn the_loop_is_safe_and_live_under_faults() {
    // `--runs 2` keeps this test short. Remove that flag to run the full suite.
    raftsim_node::test(env!("CARGO_PKG_NAME"), &["library", "--runs", "2"]);
}
