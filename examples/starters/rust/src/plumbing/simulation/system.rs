//! What virtual time needs from the C library of Linux and macOS.

use std::backtrace::Backtrace;
use std::ffi::{c_int, c_uint};
use std::fs::File;
use std::io::{Read, Write};
use std::os::fd::FromRawFd;
use std::{env, slice};

const SIGINT: c_int = 2;
const SIGQUIT: c_int = 3;
const SIG_IGN: usize = 1;

unsafe extern "C" {
    fn signal(number: c_int, handler: usize) -> usize;
    safe fn _exit(code: c_int) -> !;
}

/// Prints the stack after a panic, and after the SIGQUIT with which the lab ends an endless loop.
pub fn print_stack_at_failure() {
    // SAFETY: there is no other thread yet. The handler allocates, which may fail in a handler, but the lab
    // then kills the process anyway.
    unsafe {
        env::set_var("RUST_BACKTRACE", "1");
        signal(SIGQUIT, print_stack as extern "C" fn(c_int) as usize);
    }
}

extern "C" fn print_stack(_: c_int) {
    // SAFETY: the process ends here. It bypasses `io::stderr`, which the loop may have been using.
    let mut stderr = unsafe {
        signal(SIGINT, SIG_IGN); // the lab sends it next
        File::from_raw_fd(2)
    };
    let _ = stderr.write_all(Backtrace::force_capture().to_string().as_bytes());
    _exit(1)
}

/// Replaces the function from which the standard library takes the keys of `HashMap` on Linux. In virtual
/// time, the order of a map thus follows the lab's seed.
#[unsafe(no_mangle)]
unsafe extern "C" fn getrandom(start: *mut u8, length: usize, _flags: c_uint) -> isize {
    // SAFETY: the caller passes a buffer of this length.
    let bytes = unsafe {
        start.write_bytes(0, length);
        slice::from_raw_parts_mut(start, length)
    };
    match super::START.get() {
        Some(start) => fastrand::Rng::with_seed(!start.seed).fill(bytes),
        None => {
            File::open("/dev/urandom").and_then(|mut file| file.read_exact(bytes)).expect("no /dev/urandom")
        }
    }
    length as isize
}

/// The same on macOS.
#[unsafe(export_name = "CCRandomGenerateBytes")]
unsafe extern "C" fn generate_bytes(start: *mut u8, length: usize) -> c_int {
    // SAFETY: as above.
    unsafe { getrandom(start, length, 0) };
    0
}
