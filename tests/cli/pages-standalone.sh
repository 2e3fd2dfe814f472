# Tests that the pages of tune and of the standard faults lead with a result that their own figures explain.
