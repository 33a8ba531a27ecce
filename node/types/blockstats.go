package types

// VisibleRecords returns the number of records that people see in a block. It leaves out the signers record, with
// which every block of a network with staking begins.
func VisibleRecords(b *Block) uint32 {
	if len(b.Records) > 0 && b.Records[0].Type == Signers {
		return b.Header.Records - 1
	}

	return b.Header.Records
}

// RecordBytes returns the encoded size of the records of a block.
func RecordBytes(b *Block) int {
	size := 0
	for _, r := range b.Records {
		size += len(r.Raw())
	}

	return size
}
