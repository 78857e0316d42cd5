// SPDX-License-Identifier: Apache-2.0

/// The topic in which a failback saves the records that only its origin has.
public enum UnmirroredTopic {
    private static let suffix = ".unmirrored"

    public static func name(of origin: String) -> String {
        origin.prefix(TopicName.byteCountMax - suffix.utf8.count) + suffix
    }

    /// Nil for the name of any other topic. Of an origin with a very long name, it gives only the beginning.
    public static func origin(of name: String) -> String? {
        name.hasSuffix(suffix) ? String(name.dropLast(suffix.count)) : nil
    }
}
