// SPDX-License-Identifier: Apache-2.0

internal import Tenancy

/// A form, as its template shows it.
struct FormView: PageContent {
    static let template = Template("form", PackageResources.form_mustache)

    struct Group: Sendable {
        var title: String?
        var number: Int?
        var explanation: String?
        var fields: [FormField]
        /// If set, the fields are hidden under this caption until the user opens them.
        var fold: String?
    }

    var heading: String
    var intro: String?
    var action: PagePath
    var csrf: String
    /// An error that belongs to no single field.
    var problem: String?
    var groups: [Group]
    /// Whether the page's script previews the result while the user types.
    var isLive = false
    /// What submitting the form will do, in sentences.
    var summary = ""
    var submit: String
    var cancelHref: PagePath?
    /// Whether the form stands below the head of a page, for example in a tab. Its heading may then be empty.
    var isPart = false
    /// The HTML of what the user is writing, for a form that shows it; empty while there is nothing to show.
    var preview: String?
    /// For a preview that costs too much to make while the user types.
    var hasPreviewButton = false
}

/// One question of a form.
struct FormField: Sendable {
    struct Option: Sendable {
        let choice: String
        let text: String
        let isChosen: Bool
    }

    var name: String
    var label: String
    var value = ""
    var help = ""
    /// The type of the `input`; nil for another element.
    var input: String? = "text"
    var isLong = false
    var rowCount = 3
    /// Whether a long field holds source text: monospaced, and without spell check.
    var isCode = false
    var isChoice = false
    var options: [Option] = []
    var isOptional = false
    /// Turns off the browser's automatic capitals and spell check, for names in the cluster.
    var isName = false
    var autocomplete: String?
    var error: String?
    /// A valid value that the user can accept with one click.
    var remedy: String?
    var isCheckbox = false
    var isHidden = false
    /// A regular expression that the browser checks before it sends the form.
    var pattern: String?
    /// Keeps the ids of elements apart where several forms of a page have a field of this name.
    var idPrefix = ""
    /// Whether a refused form keeps the value that its handler has chosen, in place of what was typed.
    var mayHoldSecret = false

    /// A password of another system, which the browser must not fill with the user's own.
    static func secret(_ name: String, _ label: String, help: String, isOptional: Bool) -> FormField {
        FormField(
            name: name, label: label, help: help, input: "password", isOptional: isOptional,
            autocomplete: "new-password")
    }

    static func hidden(_ name: String, _ value: String) -> FormField {
        FormField(name: name, label: "", value: value, input: nil, isHidden: true)
    }

    /// The browser sends a value only if the box is ticked.
    static func checkbox(_ name: String, _ label: String, isOn: Bool, help: String = "") -> FormField {
        FormField(name: name, label: label, value: isOn ? "on" : "", help: help, input: nil, isCheckbox: true)
    }

    /// Makes the user type the name of what cannot be brought back. The handler calls `Visit.requireConfirmation`.
    static func confirmation(of name: String) -> FormField {
        let escaped = name.map { #"\^$.*+?()[]{}|/"#.contains($0) ? "\\\($0)" : "\($0)" }.joined()
        return FormField(
            name: "confirm", label: "Type \(name) to confirm", isName: true, autocomplete: "off",
            pattern: "\\s*\(escaped)\\s*")
    }

    static func name(
        _ name: String, _ label: String, _ values: FormValues, help: String, isOptional: Bool = false
    ) -> FormField {
        FormField(
            name: name, label: label, value: values[name], help: help, isOptional: isOptional, isName: true,
            autocomplete: "off")
    }

    static func text(
        _ name: String, _ label: String, _ values: FormValues, help: String = "", isOptional: Bool = true
    ) -> FormField {
        FormField(name: name, label: label, value: values[name], help: help, isOptional: isOptional)
    }

    static func long(
        _ name: String, _ label: String, _ values: FormValues, help: String = "", isOptional: Bool = false
    ) -> FormField {
        FormField(
            name: name, label: label, value: values[name], help: help, input: nil, isLong: true, isOptional: isOptional)
    }

    static func choice(
        _ name: String, _ label: String, _ chosen: String, help: String = "", _ options: [(String, String)]
    ) -> FormField {
        var field = FormField(
            name: name, label: label, help: help, input: nil, isChoice: true,
            options: options.map { Option(choice: $0, text: $1, isChosen: false) })
        field.choose(chosen)
        return field
    }

    /// A value that is not on offer becomes an option, because the browser would otherwise send the first in its place.
    fileprivate mutating func choose(_ chosen: String) {
        options = options.map { Option(choice: $0.choice, text: $0.text, isChosen: $0.choice == chosen) }
        if !chosen.isEmpty, !options.contains(where: \.isChosen) {
            options.append(Option(choice: chosen, text: chosen, isChosen: true))
        }
    }
}

extension FormView {
    /// Whether the form shows an error.
    var isRefused: Bool { problem != nil || groups.contains { $0.fields.contains { $0.error != nil } } }

    /// Puts what the user has sent into the fields, but for passwords.
    mutating func refill(from values: FormValues) {
        for group in groups.indices {
            groups[group].fields = groups[group].fields.map { field in
                var field = field
                if field.isCheckbox { field.value = values[field.name] }
                guard let typed = values.exactly(field.name), field.input != "password", !field.mayHoldSecret else {
                    return field
                }
                if field.isChoice { field.choose(typed) } else { field.value = typed }
                return field
            }
        }
    }

    func refilled(from values: FormValues) -> FormView {
        var form = self
        form.refill(from: values)
        return form
    }

    func has(_ field: String) -> Bool { groups.contains { $0.fields.contains { $0.name == field } } }

    /// Shows an error beside the field, or at the top of the form if there is no such field.
    mutating func note(_ message: String, at field: String, remedy: String = "") {
        for group in groups.indices {
            for index in groups[group].fields.indices
            where groups[group].fields[index].name == field && !groups[group].fields[index].isHidden {
                groups[group].fields[index].error = Words.sentence(message)
                groups[group].fields[index].remedy = remedy.isEmpty ? nil : remedy
                return
            }
        }
        problem = Words.sentence(message)
    }

    /// - Parameter subject: The field that shows refusals about the name of the new object.
    mutating func note(_ refusal: TenancyRefusal, subject: String = "name") {
        switch refusal {
        case .invalid(let field, let message, let validValue):
            note(message, at: field == "name" ? subject : field, remedy: validValue)
        case .alreadyExists(let what, let name): note("the \(what) \(name) exists already", at: subject)
        case .notFound(let what, let name): note("there is no \(what) \(name)", at: "")
        case .forbidden(let needed): note("this needs \(needed)", at: "")
        case .conflict(_, let message): note(message, at: "")
        }
    }
}
