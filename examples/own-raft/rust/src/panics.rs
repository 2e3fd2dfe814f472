//! Turns a panic into a sentence with its file and line.

use std::cell::Cell;
use std::panic::{self, AssertUnwindSafe, Location};
use std::path::{Path, PathBuf};
use std::sync::Once;

thread_local! {
    static CATCHING: Cell<bool> = const { Cell::new(false) };
    /// Only the panic hook learns where a panic happened.
    static PLACE: Cell<Option<String>> = const { Cell::new(None) };
}

/// Runs `call`. A panic in it prints nothing: a sweep may meet the same one thousands of times.
pub fn catch<T>(call: impl FnOnce() -> T) -> Result<T, String> {
    static HOOK: Once = Once::new();
    HOOK.call_once(|| {
        let print = panic::take_hook();
        panic::set_hook(Box::new(move |info| match CATCHING.get() {
            true => PLACE.set(info.location().map(place)),
            false => print(info),
        }));
    });
    CATCHING.set(true);
    let result = panic::catch_unwind(AssertUnwindSafe(call));
    CATCHING.set(false);
    result.map_err(|payload| {
        let message = (payload.downcast_ref::<String>().map(String::as_str))
            .or_else(|| payload.downcast_ref::<&str>().copied())
            .unwrap_or("no message");
        let place = PLACE.take().unwrap_or_else(|| "an unknown place".into());
        format!("panic at {place}: {message}")
    })
}

fn place(location: &Location) -> String {
    format!(
        "{}:{}",
        from_crate(location.file()).display(),
        location.line()
    )
}

/// The path from the crate's folder on, so that a verdict is the same on every machine.
fn from_crate(file: &str) -> PathBuf {
    let parts: Vec<_> = Path::new(file).iter().collect();
    let src = parts.iter().rposition(|&part| part == "src").unwrap_or(0);
    parts[src.saturating_sub(1)..].iter().collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_panic_names_its_file_line_and_message() {
        let (caught, line) = (catch::<()>(|| panic!("term {}", 7)), line!());
        assert_eq!(
            caught,
            Err(format!("panic at src/panics.rs:{line}: term 7"))
        );
    }

    #[test]
    fn a_path_into_the_registry_begins_at_the_crate() {
        let file = "/home/ann/.cargo/registry/src/index-1f/raft-0.7.0/src/tracker/progress.rs";
        let short = Path::new("raft-0.7.0/src/tracker/progress.rs");
        assert_eq!(from_crate(file), short);
    }
}
