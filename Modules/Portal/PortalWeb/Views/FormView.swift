// SPDX-License-Identifier: Apache-2.0

package import Tenancy

/// A form, as its template shows it.
package struct FormView: PageContent {
    package static let template = Template("form", PackageResources.form_mustache)

    package struct Group: Sendable {
        package var title: String?
        package var number: Int?
        package var explanation: String?
        package var fields: [FormField]
        /// If set, the fields are hidden under this caption until the user opens them.
        package var fold: String?

        package init(
            title: String? = nil, number: Int? = nil, explanation: String? = nil, fields: [FormField],
            fold: String? = nil
        ) {
            self.title = title
            self.number = number
            self.explanation = explanation
            self.fields = fields
            self.fold = fold
        }
    }

    package var heading: String
    package var intro: String?
    package var action: PagePath
    package var csrf: String
    /// An error that belongs to no single field.
    package var problem: String?
    package var groups: [Group]
    /// Whether the page's script previews the result while the user types.
    package var isLive = false
    /// What submitting the form will do, in sentences.
    package var summary = ""
    package var submit: String
    package var cancelHref: PagePath?
    /// Whether the form stands below the head of a page, for example in a tab. Its heading may then be empty.
    package var isPart = false
    /// The HTML of what the user is writing, for a form that shows it; empty while there is nothing to show.
    package var preview: String?
    /// For a preview that costs too much to make while the user types.
    package var hasPreviewButton = false

    package init(
        heading: String, intro: String? = nil, action: PagePath, csrf: String, problem: String? = nil, groups: [Group],
        isLive: Bool = false, summary: String = "", submit: String, cancelHref: PagePath? = nil, isPart: Bool = false,
        preview: String? = nil, hasPreviewButton: Bool = false
    ) {
        self.heading = heading
        self.intro = intro
        self.action = action
        self.csrf = csrf
        self.problem = problem
        self.groups = groups
        self.isLive = isLive
        self.summary = summary
        self.submit = submit
        self.cancelHref = cancelHref
        self.isPart = isPart
        self.preview = preview
        self.hasPreviewButton = hasPreviewButton
    }
}

/// One question of a form.
package struct FormField: Sendable {
    package struct Option: Sendable {
        package let choice: String
        package let text: String
        package let isChosen: Bool
    }

    package var name: String
    package var label: String
    package var value = ""
    package var help = ""
    /// The type of the `input`; nil for another element.
    package var input: String? = "text"
    package var isLong = false
    package var rowCount = 3
    /// Whether a long field holds source text: monospaced, and without spell check.
    package var isCode = false
    /// Makes a long field an editor of SQL, which completes the names that this SQL page lists.
    package var sqlHref: PagePath?
    package var isChoice = false
    package var options: [Option] = []
    package var isOptional = false
    /// Turns off the browser's automatic capitals and spell check, for names in the cluster.
    package var isName = false
    package var autocomplete: String?
    package var error: String?
    /// A valid value that the user can accept with one click.
    package var remedy: String?
    package var isCheckbox = false
    package var isHidden = false
    /// A regular expression that the browser checks before it sends the form.
    package var pattern: String?
    /// Keeps the ids of elements apart where several forms of a page have a field of this name.
    package var idPrefix = ""
    /// Whether a refused form keeps the value that its handler has chosen, in place of what was typed.
    package var mayHoldSecret = false

    package init(
        name: String, label: String, value: String = "", help: String = "", input: String? = "text",
        isLong: Bool = false, rowCount: Int = 3, isCode: Bool = false, isChoice: Bool = false, options: [Option] = [],
        isOptional: Bool = false, isName: Bool = false, autocomplete: String? = nil, error: String? = nil,
        remedy: String? = nil, isCheckbox: Bool = false, isHidden: Bool = false, pattern: String? = nil,
        idPrefix: String = "", mayHoldSecret: Bool = false
    ) {
        self.name = name
        self.label = label
        self.value = value
        self.help = help
        self.input = input
        self.isLong = isLong
        self.rowCount = rowCount
        self.isCode = isCode
        self.isChoice = isChoice
        self.options = options
        self.isOptional = isOptional
        self.isName = isName
        self.autocomplete = autocomplete
        self.error = error
        self.remedy = remedy
        self.isCheckbox = isCheckbox
        self.isHidden = isHidden
        self.pattern = pattern
        self.idPrefix = idPrefix
        self.mayHoldSecret = mayHoldSecret
    }

    /// A password of another system, which the browser must not fill with the user's own.
    package static func secret(_ name: String, _ label: String, help: String, isOptional: Bool) -> FormField {
        FormField(
            name: name, label: label, help: help, input: "password", isOptional: isOptional,
            autocomplete: "new-password")
    }

    package static func hidden(_ name: String, _ value: String) -> FormField {
        FormField(name: name, label: "", value: value, input: nil, isHidden: true)
    }

    /// The browser sends a value only if the box is ticked.
    package static func checkbox(_ name: String, _ label: String, isOn: Bool, help: String = "") -> FormField {
        FormField(name: name, label: label, value: isOn ? "on" : "", help: help, input: nil, isCheckbox: true)
    }

    /// Makes the user type the name of what cannot be brought back. The handler calls `Visit.requireConfirmation`.
    package static func confirmation(of name: String) -> FormField {
        let escaped = name.map { #"\^$.*+?()[]{}|/"#.contains($0) ? "\\\($0)" : "\($0)" }.joined()
        return FormField(
            name: "confirm", label: "Type \(name) to confirm", isName: true, autocomplete: "off",
            pattern: "\\s*\(escaped)\\s*")
    }

    package static func name(
        _ name: String, _ label: String, _ values: FormValues, help: String, isOptional: Bool = false
    ) -> FormField {
        FormField(
            name: name, label: label, value: values[name], help: help, isOptional: isOptional, isName: true,
            autocomplete: "off")
    }

    package static func text(
        _ name: String, _ label: String, _ values: FormValues, help: String = "", isOptional: Bool = true
    ) -> FormField {
        FormField(name: name, label: label, value: values[name], help: help, isOptional: isOptional)
    }

    package static func long(
        _ name: String, _ label: String, _ values: FormValues, help: String = "", isOptional: Bool = false
    ) -> FormField {
        FormField(
            name: name, label: label, value: values[name], help: help, input: nil, isLong: true, isOptional: isOptional)
    }

    package static func choice(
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
    package var isRefused: Bool { problem != nil || groups.contains { $0.fields.contains { $0.error != nil } } }

    /// Puts what the user has sent into the fields, but for passwords.
    package mutating func refill(from values: FormValues) {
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

    package func refilled(from values: FormValues) -> FormView {
        var form = self
        form.refill(from: values)
        return form
    }

    package func has(_ field: String) -> Bool { groups.contains { $0.fields.contains { $0.name == field } } }

    /// Shows an error beside the field, or at the top of the form if there is no such field.
    package mutating func note(_ message: String, at field: String, remedy: String = "") {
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
    package mutating func note(_ refusal: TenancyRefusal, subject: String = "name") {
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
