// SPDX-License-Identifier: Apache-2.0

/// The made-up people of `make demo`. A visitor signs in as one of them with one click.
///
/// The click is an ordinary sign-in with the password that the demo has handed over, so it opens no account that this
/// password does not open. The addresses are in a reserved domain, and nothing of this is stored.
package struct DemoPeople: Decodable, Sendable {
    struct Person: Decodable, Sendable {
        let name: String
        /// What the person does, such as "leads tills".
        let role: String

        var firstName: String { String(name.prefix { $0.isLetter }) }
        var email: String { "\(firstName.lowercased())@fernhill.example" }
    }

    let password: String
    let people: [Person]
}

/// A button for each of the demo's people.
struct PersonChoice: PageContent {
    static let template = Template("person-choice", PackageResources.person_choice_mustache)

    struct Option: Sendable {
        let email, firstName, initials, role: String
        let isCurrent: Bool
    }

    let href = AccountPath.signIn
    let csrf: String
    /// The page to open after the sign-in.
    let next: String?
    /// The address of the person who is signed in.
    let current: String?
    let options: [Option]

    init(_ people: [DemoPeople.Person], csrf: String, next: String? = nil, current: String? = nil) {
        self.csrf = csrf
        self.next = next
        self.current = current
        options = people.map { person in
            Option(
                email: person.email, firstName: person.firstName,
                initials: String(person.name.split(separator: " ").compactMap(\.first)), role: person.role,
                isCurrent: person.email == current)
        }
    }

    static let examples = [
        PersonChoice(
            [.init(name: "Ann Lee", role: "leads tills"), .init(name: "Priya Nair", role: "runs the platform")],
            csrf: "CSRF", next: "/topics", current: "ann@fernhill.example")
    ]
}
