// SPDX-License-Identifier: Apache-2.0

internal import Mustache

/// A Mustache template, which is a part of the program.
package struct Template: Sendable {
    static let cell = Template("cell", PackageResources.cell_mustache)
    /// The templates that belong to no subject.
    package static let shared = [
        cell,
        Template("field", PackageResources.field_mustache),
        Template("legend", PackageResources.legend_mustache),
        Template("icon", PackageResources.icon_mustache),
        Template("sprite", PackageResources.sprite_mustache),
        Template("table-row", PackageResources.table_row_mustache),
        Template("tag", PackageResources.tag_mustache),
        Template("time", PackageResources.time_mustache),
    ]

    package static func all(of subjects: [Subject]) -> [Template] {
        let contents = PageExample.shared + subjects.flatMap(\.contents)
        return shared + [Layout.template] + subjects.flatMap(\.templates) + contents.map { $0.template }
    }

    /// Those that any template can include.
    private static let core = Dictionary(uniqueKeysWithValues: all(of: Subject.core).map { ($0.name, $0.parsed) })

    private static let registersLanguages: Void = {
        for language in TemplateLanguage.allCases { MustacheContentTypes.register(language, named: "\(language)") }
    }()

    /// The name of its file, by which other templates include it: `{{> name}}`.
    package let name: String
    private let parsed: MustacheTemplate
    /// Where it finds the templates that it includes. It is lazy because the core's library contains this template.
    private let library: Lazy<MustacheLibrary>

    /// - Parameter including: The templates of a feature that it includes, at any depth.
    package init(_ name: String, _ bytes: [UInt8], in language: TemplateLanguage = .page, including: [Template] = []) {
        Self.registersLanguages
        self.name = name
        library = Lazy {
            MustacheLibrary(templates: including.reduce(into: Self.core) { $0[$1.name] = $1.parsed })
        }
        do {
            // Each template names its language, because an included one begins with that of the library.
            parsed = try MustacheTemplate(
                string: "{{% CONTENT_TYPE: \(language)}}\n" + String(decoding: bytes, as: UTF8.self))
        } catch {
            preconditionFailure("the template '\(name)' cannot be read: \(error)")
        }
    }

    /// Fills the template with the stored members of `view`.
    package func render(_ view: Any) -> String {
        parsed.render(TemplateValue.wrapping(view) ?? view, library: library.value)
    }
}

/// The language of a template, which decides how inserted text is escaped.
package enum TemplateLanguage: CaseIterable, MustacheContentType {
    case page
    /// Code with double quotation marks around texts: Go, Java, Python, Swift.
    case code
    /// A shell command, with single quotation marks around strings.
    case command

    func escapeText(_ text: String) -> String {
        var escaped = ""
        escaped.reserveCapacity(text.utf8.count)
        // Escape by scalar: Swift treats a quotation mark with a combining accent as one character, but browsers and
        // compilers still see the quotation mark.
        for scalar in text.unicodeScalars {
            if let replacement = replacement(of: scalar) {
                escaped += replacement
            } else {
                escaped.unicodeScalars.append(scalar)
            }
        }
        return escaped
    }

    private func replacement(of scalar: Unicode.Scalar) -> String? {
        switch (self, scalar) {
        case (.page, "<"): "&lt;"
        case (.page, ">"): "&gt;"
        case (.page, "&"): "&amp;"
        case (.page, "\""): "&quot;"
        case (.page, "'"): "&#39;"
        case (.code, "\""): "\\\""
        case (.code, "\\"): "\\\\"
        case (.code, "\n"): "\\n"
        case (.code, "\r"): "\\r"
        case (.command, "'"): "'\\''"
        default: nil
        }
    }
}
