// SPDX-License-Identifier: Apache-2.0

internal import PortalService
internal import RecordSearch
internal import Tenancy

/// The groups of an aggregate that have changed last, found among the latest records of its output.
struct ChangedGroups {
    private struct Group {
        let latest: SeenRecord
        /// Its record when the viewer last looked; nil if it had none, or the records do not reach back so far.
        var seen: SeenRecord?
    }

    static let countMax = 50
    private static let columnCountMax = 12

    /// Sorted by key, so that a row stays in its place while it changes.
    private var groups: [Group] = []
    private let seenOffset: Int64
    /// The offset of the newest record; -1 if there is none.
    let lastOffset: Int64

    /// - Parameters:
    ///   - records: Newest first, with their fields.
    ///   - seenOffset: The `lastOffset` of what the viewer has on the screen; nil for a new page.
    init(among records: [SeenRecord], after seenOffset: Int64?) {
        lastOffset = records.first?.offset ?? -1
        self.seenOffset = seenOffset ?? lastOffset
        var places: [String: Int?] = [:]
        for record in records {
            // Keys that a mask hides look alike, so each such record gets a row.
            let key = record.visibleKey ?? "#\(record.offset)"
            if let known = places[key] {
                if let known, groups[known].seen == nil, record.offset <= self.seenOffset {
                    groups[known].seen = record
                }
            } else if groups.count < Self.countMax, record.value != nil || record.offset > self.seenOffset {
                places[key] = groups.count
                groups.append(Group(latest: record))
            } else {
                places[key] = .some(nil)
            }
        }
        groups.sort { $0.latest.key ?? "" < $1.latest.key ?? "" }
    }

    /// The key of a group that has a row.
    var exampleKey: String? { groups.lazy.filter { $0.latest.value != nil }.compactMap(\.latest.visibleKey).first }

    /// Marks the cells that have changed since the viewer last looked. A group that has just lost its row is in the
    /// table this once.
    func table(keyColumns: [String]) -> TableView? {
        let rows = groups.compactMap(\.latest.fields)
        let layout = RecordColumns(of: rows, countMax: Self.columnCountMax)
        let columns = layout.names.map { name -> TableView.Column in
            let isFigure = rows.contains { $0.all.contains { $0.name == name && $0.kind == .number } }
            return isFigure && name != layout.names.first ? .figure(name) : .text(name)
        }
        let cells = groups.map { group -> [TableView.Cell] in
            let (record, former) = (group.latest, layout.cells(of: group.seen?.fields))
            guard record.fields != nil else {
                let key = TableView.Cell(record.key ?? "", tags: [Tag(record.value == nil ? "removed" : "not shown")])
                return [key] + columns.dropFirst().map { _ in .init("") }
            }
            return layout.cells(of: record.fields).enumerated().map { index, field in
                let mayChange = record.offset > seenOffset && !keyColumns.contains(layout.names[index])
                return .init(field?.text ?? "null", isChanged: mayChange && field != former[index])
            }
        }
        return TableView(columns: columns.isEmpty ? [.text("Key")] : columns, rows: cells)
    }
}

extension SeenRecord {
    fileprivate var visibleKey: String? { key?.contains(FieldMask.placeholder) == true ? nil : key }
}
