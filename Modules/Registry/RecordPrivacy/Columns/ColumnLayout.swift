// SPDX-License-Identifier: Apache-2.0

internal import Primitives

/// A table's columns in their order. A renamed column keeps its position, so the order tells what names cannot.
struct ColumnLayout: Equatable, Sendable {
    let table: String
    let columns: [String]

    var checksum: String {
        let text = Array(([table] + columns).joined(separator: " ").utf8)
        return String(CRC32C.checksum(of: text), radix: 16)
    }

    /// The columns of a later layout that may be one of the masked columns under another name.
    func successors(of masked: Set<String>, in later: Self) -> Set<String> {
        let added = Set(later.columns).subtracting(columns)
        let hasLostOne = !masked.intersection(columns).isSubset(of: later.columns)
        // Two columns may have swapped names. One that is only dropped in front of a masked one is no suspect.
        let swapped = later.occupants(ofPlacesOf: masked, in: self).intersection(later.columns)
        return occupants(ofPlacesOf: masked, in: later).union(swapped).union(hasLostOne ? added : [])
    }

    /// The other layout's columns that are new or have moved, and stand where a masked column stands in this one.
    private func occupants(ofPlacesOf masked: Set<String>, in other: Self) -> Set<String> {
        let positions = Dictionary(zip(columns, columns.indices)) { first, _ in first }
        var pending = Set(other.columns)
        var rest = columns[...]
        var occupants: Set<String> = []
        for column in other.columns {
            // The places of columns that have gone, and then that of the column which should come next.
            let places = rest.prefix(rest.prefix { !pending.contains($0) }.count + 1)
            if let position = positions[column] {
                let taken = places.last == column ? nil : places.firstIndex(where: masked.contains)
                if taken != nil { occupants.insert(column) }
                rest = columns.dropFirst((taken ?? position) + 1)
            } else if let former = places.first, masked.contains(former) || !pending.contains(former) {
                if masked.contains(former) { occupants.insert(column) }
                rest = rest.dropFirst()
            }
            pending.remove(column)
        }
        return occupants
    }
}

extension ColumnLayout {
    init(_ row: CapturedRow) {
        self.init(table: KnownColumns.spelling(row.table), columns: row.columns.map(KnownColumns.spelling))
    }
}
