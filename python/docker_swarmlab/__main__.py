"""The `swarmlab` program."""

import signal
import sys

from . import _native


def main() -> int:
    """Run the program with the arguments of this process, and return its exit code."""
    # Python's handler would wait for the program to return.
    if signal.getsignal(signal.SIGINT) is signal.default_int_handler:
        signal.signal(signal.SIGINT, signal.SIG_DFL)
    return _native.main(sys.argv)


if __name__ == "__main__":
    sys.argv[0] = "swarmlab"
    sys.exit(main())
