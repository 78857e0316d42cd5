// SPDX-License-Identifier: Apache-2.0

package import AdminProtocol
internal import FoundationEssentials
internal import Primitives
internal import WireProtocol

/// The audit entries that wait for the cluster, oldest first. Each has a file, so that it outlasts the process.
package struct AuditBacklog {
    private struct Entry {
        let number: Int
        let action: Admin.AuditedAction
    }

    /// The version of the files, which hold an `AuditedAction` as the RPC encodes it.
    private static let suffix = ".v1"

    private let folder: URL
    private var entries: [Entry] = []
    /// The entries at the end that have no file yet.
    private var unsavedCount = 0
    private var nextNumber = 0
    /// Why some entries have no file.
    package private(set) var fault: String?
    /// The files that an earlier run has left, and that cannot be read. They stay for the operator.
    package private(set) var unreadable: [String] = []

    /// Reads what an earlier run has left.
    package init(in dataDirectory: String) {
        folder = URL(filePath: dataDirectory + "/audit-spool")
        let names = (try? FileManager.default.contentsOfDirectory(atPath: folder.path)) ?? []
        let numbers = names.filter { $0.hasSuffix(Self.suffix) }.compactMap { UInt32($0.dropLast(Self.suffix.count)) }
        for number in numbers.sorted().map(Int.init) {
            nextNumber = number + 1
            do {
                let payload = Payload(message: SharedBytes([UInt8](try Data(contentsOf: file(number)))))
                entries.append(Entry(number: number, action: try payload.decoded()))
            } catch {
                unreadable.append(file(number).path)
            }
        }
    }

    package var count: Int { entries.count }

    package func first(_ count: Int) -> [Admin.AuditedAction] { entries.prefix(count).map(\.action) }

    package mutating func append(_ action: Admin.AuditedAction) {
        entries.append(Entry(number: nextNumber, action: action))
        nextNumber += 1
        unsavedCount += 1
        save()
    }

    /// Writes the files that are missing. An atomic write synchronizes its file.
    package mutating func save() {
        do {
            for entry in entries.suffix(unsavedCount) {
                try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
                try Data(Payload(entry.action).message.array).write(to: file(entry.number), options: .atomic)
                unsavedCount -= 1
            }
            fault = nil
        } catch {
            fault = "\(error)"
        }
    }

    /// A file that cannot be removed only has the next run repeat its entry.
    package mutating func removeFirst(_ count: Int) {
        for entry in entries.prefix(count) { try? FileManager.default.removeItem(at: file(entry.number)) }
        entries.removeFirst(count)
        unsavedCount = min(unsavedCount, entries.count)
        if unsavedCount == 0 { fault = nil }
    }

    private func file(_ number: Int) -> URL { folder.appending(path: "\(number)\(Self.suffix)") }
}
