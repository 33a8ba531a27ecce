package wallet

// joinPages joins short pages until it has limit items, or all of them. fetch returns the page at a cursor, with at most
// limit items, and the cursor of the next page, which is empty after the last one. The result is never nil, so that
// JSON shows an empty list.
func joinPages[T any](limit int, cursor string, fetch func(limit int, cursor string) ([]T, string, error)) ([]T, error) {
	all := []T{}
	for {
		items, next, err := fetch(limit-len(all), cursor)
		if err != nil {
			return all, err
		}

		all = append(all, items...)
		if len(all) >= limit || next == "" {
			return all, nil
		}
		cursor = next
	}
}
