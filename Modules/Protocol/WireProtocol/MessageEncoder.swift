// SPDX-License-Identifier: Apache-2.0

public import Primitives

/// Writes the fields of a message: a key (number × 8 + wire type, an unsigned varint), then the value.
///
/// Canonical: one message has exactly one encoding. Zeros are left out and numbers ascend.
public struct MessageEncoder: FieldVisitor {
    var writer: ByteWriter
    /// The highest level among the fields and enum cases written so far, except those that a peer may ignore.
    private(set) var levelNeeded = FeatureLevel.first
    private var lastNumber: UInt32 = 0

    init(writer: ByteWriter) { self.writer = writer }

    /// The bytes of `message`.
    public static func bytes<Content: Message>(of message: Content) -> SharedBytes {
        var writer = ByteWriter()
        write(message, to: &writer)
        return SharedBytes(writer.bytes)
    }

    /// Appends the bytes of `message`.
    public static func write<Content: Message>(_ message: Content, to writer: inout ByteWriter) {
        var encoder = MessageEncoder(writer: ByteWriter())
        swap(&encoder.writer, &writer)
        encoder.body(of: message)
        swap(&encoder.writer, &writer)
    }

    public mutating func field<Value: FieldValue>(
        _ number: UInt32, _ name: StaticString, _ value: inout Value, since: Since
    ) throws(DecodeError) {
        ascend(to: number, name)
        guard !value.isZero else { return }
        writeField(number, Value.wireType, since) { value.encode(to: &$0) }
    }

    public mutating func field<Value: FieldValue>(
        _ number: UInt32, _ name: StaticString, _ value: inout Value?, since: Since
    ) throws(DecodeError) {
        ascend(to: number, name)
        guard let value else { return }
        writeField(number, Value.wireType, since) { value.encode(to: &$0) }
    }

    public mutating func field<Value: FieldValue>(
        _ number: UInt32, _ name: StaticString, _ values: inout [Value], since: Since
    ) throws(DecodeError) {
        ascend(to: number, name)
        guard !values.isEmpty else { return }
        writeField(number, .delimited, since) {
            $0.lengthPrefixed { encoder in
                for value in values { value.encode(to: &encoder) }
            }
        }
    }

    mutating func need(_ level: FeatureLevel) { levelNeeded = max(levelNeeded, level) }

    mutating func nested<Content: Message>(_ message: Content) {
        lengthPrefixed { $0.body(of: message) }
    }

    mutating func body<Content: Message>(of message: Content) {
        let outer = lastNumber
        lastNumber = 0
        var copy = message
        do throws(DecodeError) {
            try copy.fields(&self)
        } catch {
            preconditionFailure("\(Content.name) threw while being written: \(error)")
        }
        lastNumber = outer
    }

    private mutating func ascend(to number: UInt32, _ name: StaticString) {
        precondition(number > lastNumber, "field \(name) has number \(number) after \(lastNumber)")
        lastNumber = number
    }

    @inline(__always)
    private mutating func writeField(
        _ number: UInt32, _ type: WireType, _ since: Since, value: (inout MessageEncoder) -> Void
    ) {
        let before = levelNeeded
        writer.writeUnsignedVarint64(UInt64(number) << 3 | UInt64(type.rawValue))
        value(&self)
        if !since.isIgnorable {
            need(since.level)
        } else if levelNeeded <= since.level {
            // A peer that skips the field also skips the new fields inside it.
            levelNeeded = before
        }
    }

    /// Writes the body into a writer of its own first: its length is a varint whose size only the body decides.
    private mutating func lengthPrefixed(_ write: (inout MessageEncoder) -> Void) {
        var body = MessageEncoder(writer: ByteWriter())
        write(&body)
        need(body.levelNeeded)
        writer.writeUnsignedVarint64(UInt64(body.writer.count))
        writer.writeBytes(body.writer.bytes)
    }
}
