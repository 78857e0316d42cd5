// SPDX-License-Identifier: Apache-2.0

internal import Primitives

extension ProtobufSchema {
    /// Reads which message a payload has, from what serializers write between the schema's id and the message.
    ///
    /// - Returns: The places for `decode(_:message:)`, and how many bytes they take.
    public static func messageIndexes(
        in payload: some Collection<UInt8>
    ) throws(SchemaError) -> (indexes: [Int], byteCount: Int) {
        var reader = ByteReader(SharedBytes(Array(payload.prefix(indexesByteCountMax))))
        do {
            let count = try reader.checkCount(Int(try reader.readVarint32()), elementByteCountMin: 1)
            var indexes: [Int] = []
            for _ in 0..<count { indexes.append(Int(try reader.readVarint32())) }
            // Nothing stands for the first message, by far the commonest.
            return (indexes.isEmpty ? [0] : indexes, reader.position)
        } catch {
            throw SchemaError("The payload does not begin with the places of a message: \(error).")
        }
    }

    /// More than messages nested as deep as a schema allows need.
    private static var indexesByteCountMax: Int { 512 }

    /// Demands that `bytes` are one message.
    ///
    /// - Parameter indexes: Which message: its place in the file, then in the message around it, as serializers write them.
    public func check(_ bytes: some Collection<UInt8>, message indexes: [Int] = [0]) throws(SchemaError) {
        try ProtoReader(types: types).check(SharedBytes(Array(bytes)), as: try message(indexes))
    }

    /// Shows a message as JSON, by protobuf's mapping.
    public func decode(_ bytes: some Collection<UInt8>, message indexes: [Int] = [0]) throws(SchemaError) -> JSONValue {
        let index = try message(indexes)
        let record = try ProtoReader(types: types).read(SharedBytes(Array(bytes)), as: index)
        var writer = ProtoJSONWriter(types: types)
        return try writer.json(record, as: index)
    }

    /// Makes the bytes of a message from its JSON.
    public func encode(_ value: JSONValue, message indexes: [Int] = [0]) throws(SchemaError) -> [UInt8] {
        let index = try message(indexes)
        var reader = ProtoJSONReader(types: types)
        let record = try reader.record(value, as: index)
        var writer = ByteWriter()
        ProtoWriter(types: types).write(record, as: index, to: &writer)
        return writer.bytes
    }

    func message(_ indexes: [Int]) throws(SchemaError) -> Int {
        var places = types.ownMessages
        var found: Int?
        for index in indexes {
            found = places[safe: index]
            places = found.map { types.messages[$0].messages } ?? []
        }
        guard let found else { throw SchemaError("The schema has no message at \(indexes).") }
        return found
    }
}
