// SPDX-License-Identifier: Apache-2.0

public import Primitives

extension StoredRecord {
    /// Whether a header satisfies `predicate`, which gets its name and value. Headers without a value are skipped.
    public func hasHeader(where predicate: (SharedBytes, SharedBytes) -> Bool) throws(RecordsError) -> Bool {
        var reader = ByteReader(afterTimestamp)
        do throws(DecodeError) {
            // The offset delta, the key and the value come first.
            _ = try reader.readVarint32()
            _ = try Self.readNullable(&reader)
            _ = try Self.readNullable(&reader)
            for _ in 0..<max(0, try reader.readVarint32()) {
                let name = try reader.readBytes(count: Int(try reader.readVarint32()))
                if let value = try Self.readNullable(&reader), predicate(name, value) { return true }
            }
            return false
        } catch { throw .malformed(error) }
    }

    /// The record with its value and headers, which compaction leaves unread, but without its timestamp.
    public func contents() throws(RecordsError) -> Record {
        var reader = ByteReader(afterTimestamp)
        do throws(DecodeError) {
            _ = try reader.readVarint32()
            _ = try Self.readNullable(&reader)
            let value = try Self.readNullable(&reader)
            var headers: [RecordHeader] = []
            for _ in 0..<max(0, try reader.readVarint32()) {
                let name = try reader.readBytes(count: Int(try reader.readVarint32()))
                headers.append(RecordHeader(key: name, value: try Self.readNullable(&reader)))
            }
            return Record(offset: offset, timestamp: .none, key: key, value: value, headers: headers)
        } catch { throw .malformed(error) }
    }

    private static func readNullable(_ reader: inout ByteReader) throws(DecodeError) -> SharedBytes? {
        let length = Int(try reader.readVarint32())
        return length == -1 ? nil : try reader.readBytes(count: length)
    }
}
