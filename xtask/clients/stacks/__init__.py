"""Random stack files, compared between the real docker client and the simulated one."""
