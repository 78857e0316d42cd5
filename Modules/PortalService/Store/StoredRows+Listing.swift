// SPDX-License-Identifier: Apache-2.0

internal import Tenancy

extension StoredRows {
    /// A page of the rows that a search for `words` finds; without words, of all rows by id.
    func listing<R: Row>(_ type: R.Type, matching words: String?, from start: Int, atMost count: Int) throws -> Page<R>
    {
        let found =
            try words.map { try search(type, $0, from: start, atMost: count + 1) }
            ?? page(type, from: start, atMost: count + 1)
        return Page(items: Array(found.prefix(count)), next: found.count > count ? start + count : nil)
    }
}
