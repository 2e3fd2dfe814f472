#[test]
fn the_loop_is_safe_and_live_under_faults() {
    // Without `--runs`, this is the full suite.
    raftsim_node::test(env!("CARGO_PKG_NAME"), &["library", "--runs", "2"]);
}
