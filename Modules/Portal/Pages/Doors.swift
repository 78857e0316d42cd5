// SPDX-License-Identifier: Apache-2.0

internal import HTTPTypes
internal import Hummingbird
internal import PortalAPI
internal import Tenancy

// The sign-in and registration pages.
extension PortalPages {
    private struct Door: Sendable {
        var form: FormView
        /// The page to open after the sign-in.
        var next: String?
        var hasProvider = false
        var providerHref = ProviderSignIn.path
        var question = ""
        var other: String?
        var otherHref = ""
    }

    func addDoors(to router: Router<PortalContext>) {
        router.get("sign-in") { request, _ in
            let values = FormValues(request.uri.query ?? "")
            return try await show(signInDoor(values), request)
        }
        router.post("sign-in", use: signIn)
        router.get("register") { request, _ in try await show(registrationDoor(FormValues("")), request) }
        router.post("register", use: register)
    }

    private func show(
        _ door: Door, _ request: Request, status: HTTPTypes.HTTPResponse.Status = .ok
    ) async throws -> Response {
        var door = door
        let visitor = identity.visitor(request)
        door.form.csrf = visitor.csrfToken
        var response = try await response(
            PageView(door.form.heading, at: .none, "door", door), for: nil, status: status)
        if let cookie = visitor.cookie { response.setCookie(cookie) }
        return response
    }

    private func signInDoor(_ values: FormValues) -> Door {
        var email = FormField.text("email", "Email", values, isOptional: false)
        (email.input, email.autocomplete) = ("email", "username")
        let form = FormView(
            heading: "Sign in", action: "/sign-in", csrf: "",
            groups: [.init(fields: [email, .password("password", "Password", autocomplete: "current-password")])],
            submit: "Sign in")
        return Door(
            form: form, next: Self.safe(values["next"]), hasProvider: identity.hasProvider, question: "New here?",
            other: service.allowsRegistration ? "Make an account" : nil, otherHref: "/register")
    }

    private func registrationDoor(_ values: FormValues) -> Door {
        var (name, email) = (
            FormField.text("name", "Your name", values, isOptional: false),
            FormField.text("email", "Email", values, isOptional: false)
        )
        name.autocomplete = "name"
        (email.input, email.autocomplete) = ("email", "username")
        let help = "\(PortalService.passwordLengthMin) characters or more."
        let form = FormView(
            heading: "Make an account", action: "/register", csrf: "",
            groups: [
                .init(fields: [
                    name, email, .password("password", "Password", help: help, autocomplete: "new-password"),
                ])
            ],
            submit: "Make the account")
        return Door(form: form, question: "You have one?", other: "Sign in", otherHref: "/sign-in")
    }

    @Sendable private func signIn(_ request: Request, _ context: PortalContext) async throws -> Response {
        let values = try await request.form()
        guard identity.isGenuine(request, csrfToken: values["csrf"]) else { throw StaleForm() }
        guard
            let cookie = try await identity.signIn(
                email: values["email"], password: values["password"], from: context.host)
        else {
            var door = signInDoor(values)
            door.form.problem = "The email or the password is wrong."
            return try await show(door, request, status: .forbidden)
        }
        var response = Response.redirect(to: Self.safe(values["next"]) ?? "/")
        response.setCookie(cookie)
        return response
    }

    @Sendable private func register(_ request: Request, _ context: PortalContext) async throws -> Response {
        let values = try await request.form()
        guard identity.isGenuine(request, csrfToken: values["csrf"]) else { throw StaleForm() }
        do {
            let account = try await service.register(
                name: values["name"], email: values["email"], password: values["password"], from: context.host)
            var response = Response.redirect(to: "/")
            response.setCookie(try await identity.session(of: account))
            return response
        } catch let refusal as TenancyRefusal {
            var door = registrationDoor(values)
            door.form.note(refusal, subject: "email")
            return try await show(door, request, status: .unprocessableContent)
        }
    }

    /// Returns `next` if it is a path of this portal, and nil if it would redirect to another site.
    static func safe(_ next: String) -> String? {
        let isOwn = next.hasPrefix("/") && !next.hasPrefix("//") && next.utf8.allSatisfy { (33...126).contains($0) }
        return isOwn && !next.contains("\\") ? next : nil
    }
}

extension FormField {
    static func password(_ name: String, _ label: String, help: String = "", autocomplete: String) -> FormField {
        FormField(name: name, label: label, help: help, input: "password", autocomplete: autocomplete)
    }
}
