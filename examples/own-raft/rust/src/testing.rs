//! Runs raftsim from `cargo test`.

use std::env::{self, consts};
use std::path::Path;
use std::process::Command;

/// Runs `raftsim test ARGUMENTS` on the package's library, and panics with the output if it fails.
/// The program is `$RAFTSIM`, or `raftsim` in the path.
///
/// Call it from a test in `tests/`, with `env!("CARGO_PKG_NAME")`. Cargo builds the library for
/// such a test only if its `crate-type` is `["cdylib", "rlib"]`.
pub fn test(package: &str, arguments: &[&str]) {
    let name = package.replace('-', "_");
    let file = format!("{}{name}{}", consts::DLL_PREFIX, consts::DLL_SUFFIX);
    let test = env::current_exe().expect("a test knows its own path");
    assert_raftsim_test_passes(arguments, "--backend", &test.with_file_name(file));
}

/// Like [`test()`], for a partition elector. `program` is `env!("CARGO_BIN_EXE_name")`.
pub fn test_elector(program: &str, arguments: &[&str]) {
    assert_raftsim_test_passes(arguments, "--elector", Path::new(program));
}

fn assert_raftsim_test_passes(arguments: &[&str], flag: &str, file: &Path) {
    let program = env::var_os("RAFTSIM").unwrap_or_else(|| "raftsim".into());
    let output = Command::new(&program)
        .arg("test")
        .args(arguments)
        .arg(flag)
        .arg(file)
        .output()
        .unwrap_or_else(|error| panic!("cannot run {program:?}: {error}; set RAFTSIM to its path"));
    print!("{}", String::from_utf8_lossy(&output.stdout));
    eprint!("{}", String::from_utf8_lossy(&output.stderr));
    assert!(output.status.success(), "raftsim test: {}", output.status);
}
