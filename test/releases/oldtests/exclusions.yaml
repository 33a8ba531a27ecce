# The tests of a release that do not run against this tree, by version. There are only two reasons for an entry: the
# test uses private names, or it requires a defect that has since been corrected.
#
#   path    a test file; or, for a single Go test, the directory of its package
#   test    a function of that Python file, or a Go test or subtest; without it, the whole file is excluded
#
# To exclude a script in JavaScript, name the Go test that runs it. An export_test.go needs no entry: today's stays.

0.7.0:
  - path: client/follow_block_internal_test.go
    reason: is inside the package, and uses its private names
  - path: client/heighttracker_internal_test.go
    reason: is inside the package, and uses its private names
  - path: client/receive_stream_test.go
    reason: is inside the package, and uses its private names
  - path: client/submission_test.go
    reason: is inside the package, and uses its private names

  - path: client/python/tests/test_connections.py
    reason: its fixture sets _connections._MAX_AGE
  - path: client/python/tests/test_http.py
    reason: tests the private module _http
  - path: client/python/tests/test_results.py
    reason: tests the private module _results
  - path: client/python/tests/test_vectors.py
    reason: tests the private module _records

  - path: client/python/tests/test_commands.py
    test: test_a_wait_ends_with_the_message_of_the_command
    reason: sets Network._timeout
  - path: client/python/tests/test_commands.py
    test: test_an_attached_helper_mines_only_on_its_network
    reason: reads Network._program
  - path: client/python/tests/test_isolation.py
    test: test_random_commands_end_with_a_revert_or_a_reset
    reason: replaces Network._program.run

  # These two files also import the private name. Their other tests use only public names, and are worth running.
  - path: client/python/tests/test_lost_connections.py
    test: test_a_cut_before_the_pool
    reason: calls _records.record_id
  - path: client/python/tests/test_read.py
    test: test_pages
    reason: sets _pages._PAGE_SIZE
