// Package replay re-executes and verifies a chain, from genesis or from a later height. It is
// deterministic. The work is divided into three steps, so that callers can run the expensive ones in
// parallel:
//
//	Chain.Check    the block itself: records, Merkle root, signatures    any goroutine
//	Chain.Add      header, draw and execution of the records             in order
//	Block.Verify   VRF proof and certificate                             any goroutine
//
// A block is valid if all steps succeed for it and all earlier blocks. Errors about blocks are
// a *validation.ValidationError.
package replay
