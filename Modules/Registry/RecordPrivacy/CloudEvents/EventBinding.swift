// SPDX-License-Identifier: Apache-2.0

internal import Primitives
package import RecordBatch
package import Text

/// Recognizes the two modes in which the Kafka binding of CloudEvents stores an event.
///
/// In binary mode, the value is the data and the attributes are headers. In structured mode, the value has both.
package enum EventBinding {
    package static let dataName = "data"
    static let encodedDataName = "data_base64"
    static let versionName = "specversion"
    static let headerPrefix = "ce_"

    /// The attribute in a header of this name. Bridges from HTTP keep that binding's `Ce-`.
    package static func attribute(inHeader name: String) -> String? {
        var bytes = name.utf8.makeIterator()
        guard let first = bytes.next(), first | 0x20 == UInt8(ascii: "c"),
            let second = bytes.next(), second | 0x20 == UInt8(ascii: "e"),
            let third = bytes.next(), "_-".utf8.contains(third)
        else { return nil }
        return String(decoding: name.utf8.dropFirst(headerPrefix.utf8.count), as: UTF8.self).lowercased()
    }

    package static func isBinary(_ headers: [RecordHeader]) -> Bool {
        headers.contains {
            $0.key.count == headerPrefix.utf8.count + versionName.utf8.count
                && attribute(inHeader: $0.key.string) == versionName
        }
    }

    /// The headers that hold attributes.
    package static func attributes(among headers: [RecordHeader]) -> [RecordHeader] {
        headers.filter { attribute(inHeader: $0.key.string) != nil }
    }

    /// The members decide, because many producers leave out the header `content-type`.
    package static func isStructured(_ value: JSONValue) -> Bool {
        guard case .object(let members) = value else { return false }
        return members.contains { $0.name.utf8.count == versionName.utf8.count && $0.name == versionName }
            && members.contains { $0.name == "type" || $0.name == "source" || isData($0.name) }
    }

    /// Whether the headers announce an event in structured mode, in any format.
    static func announcesStructured(_ headers: [RecordHeader]) -> Bool {
        headers.contains {
            $0.key.string.lowercased() == "content-type"
                && $0.value?.string.lowercased().hasPrefix("application/cloudevents") == true
        }
    }

    static func isData(_ name: String) -> Bool { name == dataName || name == encodedDataName }

    /// Readers need the version, which would otherwise count as a repetition of a masked 10.
    static func isVersion(_ attribute: String?, _ text: @autoclosure () -> String?) -> Bool {
        attribute == versionName && text() == "1.0"
    }
}
