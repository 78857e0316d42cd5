// SPDX-License-Identifier: Apache-2.0

import Settings

/// One login module of JAAS text: `org.example.LoginModule required name="value";`.
struct JAASModule {
    /// The section of a JAAS file, such as `KafkaServer`; empty in a setting.
    let section: String
    let className: String
    let options: [(name: String, value: String)]

    /// The modules of a setting or a file; nil if the text is malformed or cut short.
    static func all(in text: String) -> [JAASModule]? {
        var modules: [JAASModule] = []
        var section = ""
        var rest = text[...]
        while let letter = PropertiesText.nextLetter(ofJAAS: &rest) {
            if letter == "}" || letter == ";" {
                if letter == "}" { section = "" }
                rest.removeFirst()
                continue
            }
            let word = rest.prefix { !$0.isWhitespace && !"{;".contains($0) }
            rest = rest[word.endIndex...]
            if PropertiesText.nextLetter(ofJAAS: &rest) == "{" {
                section = String(word)
                rest.removeFirst()
                continue
            }
            let options = PropertiesText.options(takenFrom: &rest)
            guard rest.first == ";" else { return nil }
            modules.append(JAASModule(section: section, className: String(word), options: options))
        }
        return section.isEmpty ? modules : nil
    }

    /// The modules of a setting, or those of the section of a file that Kafka reads for a listener.
    static func inUse(among modules: [JAASModule], by listener: String) -> [JAASModule] {
        let section = ["", "\(listener.lowercased()).KafkaServer", "KafkaServer"].first(
            where: modules.map(\.section).contains)
        return modules.filter { $0.section == section }
    }

    /// Oracle and IBM have this module in different packages.
    var isKerberos: Bool { className.hasSuffix(".security.auth.module.Krb5LoginModule") }

    /// The value of an option, whatever the case of its name.
    subscript(name: String) -> String? { options.last { $0.name.lowercased() == name.lowercased() }?.value }

    /// The options `user_NAME="PASSWORD"`.
    var passwords: [String: String] {
        let users = options.filter { $0.name.hasPrefix("user_") }
        return Dictionary(users.map { (String($0.name.trimmingPrefix("user_")), $0.value) }) { $1 }
    }
}
