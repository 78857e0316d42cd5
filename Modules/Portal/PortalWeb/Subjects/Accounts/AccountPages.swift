// SPDX-License-Identifier: Apache-2.0

internal import HTTPTypes
internal import Hummingbird
internal import PortalService
internal import Tenancy

/// The page on which a visitor signs in or registers.
struct Door: PageContent {
    static let template = Template("door", PackageResources.door_mustache)

    var form: FormView
    /// The page to open after the sign-in.
    var next: String?
    var hasProvider = false
    var hasPasswords = true
    var providerHref = AccountPath.providerSignIn
    /// The HTML of the demo's `PersonChoice`.
    var people: String?
    var question = ""
    var other: String?
    var otherHref: PagePath
    var forgottenHref: PagePath?
    /// A last word below the form.
    var remark: String?
}

struct AccountPages: SubjectPages {
    let frame: PageFrame

    var routes: [PageRoute] { doorPages + accountPages + peoplePages + invitationPages + proofPages }

    /// Signing in and out, registration, and the way back in after a forgotten password.
    private var doorPages: [PageRoute] {
        [
            .open(.get, AccountPath.signIn) { request, context in
                let values = FormValues(request.uri.query ?? "")
                return try await show(await enforcesSSO() ? providerDoor(values) : signInDoor(values, context), request)
            },
            .open(.post, AccountPath.signIn) { try await signIn($0, $1) },
            .open(.get, AccountPath.register) { request, context in
                let values = FormValues(request.uri.query ?? "")
                return try await show(
                    await enforcesSSO() ? providerDoor(values) : registrationDoor(values, context), request)
            },
            .open(.post, AccountPath.register, register),
            .open(.get, AccountPath.forgottenPassword) { request, _ in
                let values = FormValues("")
                return try await show(await enforcesSSO() ? providerDoor(values) : forgottenDoor(values), request)
            },
            .open(.post, AccountPath.forgottenPassword, requestPasswordLink),
            .open(.get, AccountPath.resetPassword) { request, _ in
                try await show(isEmergency(request) ? emergencyDoor(request) : passwordDoor(request), request)
            },
            .open(.post, AccountPath.resetPassword) { request, _ in
                try await isEmergency(request) ? beginEmergencySession(request) : resetPassword(request)
            },
            .open(.post, AccountPath.signOut) { request, _ in try await signOut(request) },
        ]
    }

    private func show(
        _ door: Door, _ request: Request, status: HTTPTypes.HTTPResponse.Status = .ok
    ) async throws -> Response {
        var door = door
        let visitor = frame.identity.visitor(request)
        door.form.csrf = visitor.csrfToken
        if door.form.action == AccountPath.signIn, door.hasPasswords, let demo = frame.identity.demo(for: request) {
            door.people = PersonChoice(demo.people, csrf: visitor.csrfToken, next: door.next).html
        }
        var page = PageView(door.form.heading, at: .none, door)
        page.head = nil
        page.isEdgeToEdge = true
        var response = try await frame.response(page, for: nil, status: status)
        if let cookie = visitor.cookie { response.setCookie(cookie) }
        return response
    }

    private func signInDoor(_ values: FormValues, _ context: PortalContext) -> Door {
        let form = FormView(
            heading: "Sign in", action: AccountPath.signIn, csrf: "",
            groups: [
                .init(fields: [.email(values), .password("password", "Password", autocomplete: "current-password")])
            ],
            submit: "Sign in")
        let mayRegister = service.accounts.registration.admits(isLocal: context.isLocal)
        let toInvitee = [
            "To accept the invitation, use an account with the address that was invited.",
            mayRegister ? nil : service.accounts.adviceToInvitees,
        ]
        return Door(
            form: form, next: Self.safe(values["next"]), hasProvider: frame.identity.hasProvider,
            providerHref: AccountPath.providerSignIn.with("next", Self.safe(values["next"])),
            question: "No account yet?",
            other: mayRegister ? "Create an account" : nil,
            otherHref: AccountPath.register.with("next", Self.safe(values["next"])),
            forgottenHref: AccountPath.forgottenPassword,
            remark: values["next"].hasPrefix("\(AccountPath.invitation)?")
                ? toInvitee.compactMap(\.self).joined(separator: " ")
                : nil)
    }

    private func registrationDoor(_ values: FormValues, _ context: PortalContext) async -> Door {
        let name = FormField(name: "name", label: "Your name", value: values["name"], autocomplete: "name")
        let help = "At least \(AccountService.passwordLengthMin) characters."
        var form = FormView(
            heading: "Create an account", action: AccountPath.register, csrf: "",
            groups: [
                .init(fields: [
                    name, .email(values), .password("password", "Password", help: help, autocomplete: "new-password"),
                ])
            ],
            submit: "Create account")
        let next = Self.safe(values["next"])
        if (try? await service.accounts.awaitsFirstAdmin()) == true {
            form.heading = "Welcome to Myelin"
            form.intro = "Create the first account. It becomes the platform’s administrator."
            if !context.isLocal {
                service.accounts.logSetupCode()
                let source = "The portal has written it to its log. With several portals, run myelin portal setup-code."
                form.groups[0].fields.append(
                    FormField(name: "setupCode", label: "Setup code", value: values["setupCode"], help: source))
            }
            return Door(form: form, next: next, otherHref: AccountPath.signIn)
        }
        if !service.accounts.registration.admits(isLocal: context.isLocal) {
            form.intro = "Registration is closed. Ask a platform administrator to add you."
        }
        return Door(
            form: form, next: next, question: "Already have an account?", other: "Sign in",
            otherHref: AccountPath.signIn.with("next", next))
    }

    private func forgottenDoor(_ values: FormValues) -> Door {
        var form = FormView(
            heading: "Reset your password", intro: "Ask a platform administrator for a link that sets a new password.",
            action: AccountPath.forgottenPassword, csrf: "", groups: [], submit: "")
        if service.messenger.sendsMail {
            (form.intro, form.submit) = ("The portal emails you a link that sets a new password.", "Send reset link")
            form.groups = [.init(fields: [.email(values)])]
        }
        return Door(
            form: form, question: "Remember your password?", other: "Sign in", otherHref: AccountPath.signIn,
            remark: "If no administrator can sign in, the cluster’s operator creates a link with myelin portal recover."
        )
    }

    @Sendable private func requestPasswordLink(_ request: Request, _ context: PortalContext) async throws -> Response {
        let values = try await genuineForm(request)
        try await service.accounts.requirePasswords()
        var door = forgottenDoor(values)
        do {
            try await service.accounts.requestPasswordLink(for: values["email"], from: context.host)
        } catch let refusal as TenancyRefusal {
            door.form.note(refusal)
            return try await show(door, request, status: .unprocessableContent)
        }
        door.form.intro =
            "If \(values["email"]) has an account with a password, the link is on its way. It works for a day."
        door.form.submit = ""
        return try await show(door, request)
    }

    private func passwordDoor(_ request: Request) async throws -> Door {
        let code = FormValues(request.uri.query ?? "")["code"]
        let account = try await service.accounts.account(ofPasswordLink: code)
        let help = "For \(account.email). At least \(AccountService.passwordLengthMin) characters."
        let form = FormView(
            heading: "Set a new password", action: AccountPath.resetPassword.with("code", code), csrf: "",
            groups: [
                .init(fields: [.password("newPassword", "New password", help: help, autocomplete: "new-password")])
            ],
            submit: "Set password")
        return Door(form: form, otherHref: AccountPath.signIn)
    }

    private func resetPassword(_ request: Request) async throws -> Response {
        let values = try await genuineForm(request)
        do {
            let code = FormValues(request.uri.query ?? "")["code"]
            let account = try await service.accounts.resetPassword(code: code, to: values["newPassword"])
            var response = Response.redirect(to: .home)
            response.setCookie(try await frame.identity.session(of: account))
            return response
        } catch let refusal as TenancyRefusal {
            var door = try await passwordDoor(request)
            door.form.note(refusal)
            return try await show(door, request, status: .unprocessableContent)
        }
    }

    private func signIn(_ request: Request, _ context: PortalContext) async throws -> Response {
        let values = try await request.form()
        if let demo = frame.identity.demo(for: request),
            let person = demo.people.first(where: { $0.email == values["person"] })
        {
            return try await switchTo(person, password: demo.password, values, request, context)
        }
        guard frame.identity.isGenuine(request, csrfToken: values["csrf"]) else { throw StaleForm() }
        return try await signIn(email: values["email"], password: values["password"], values, request, context)
    }

    /// The demo's buttons are on the sign-in page, where the form has a visitor's CSRF token, and in the menu, where it
    /// has that of the session.
    private func switchTo(
        _ person: DemoPeople.Person, password: String, _ values: FormValues, _ request: Request,
        _ context: PortalContext
    ) async throws -> Response {
        if let session = try await frame.identity.signedIn(request),
            frame.identity.isGenuine(request, csrfToken: values["csrf"], in: session)
        {
            _ = try await frame.identity.signOut(session)
        } else if !frame.identity.isGenuine(request, csrfToken: values["csrf"]) {
            throw StaleForm()
        }
        return try await signIn(email: person.email, password: password, values, request, context)
    }

    private func signIn(
        email: String, password: String, _ values: FormValues, _ request: Request, _ context: PortalContext
    ) async throws -> Response {
        guard let cookie = try await frame.identity.signIn(email: email, password: password, from: context.host) else {
            var door = signInDoor(values, context)
            door.form.problem = "The email or the password is wrong."
            return try await show(door, request, status: .forbidden)
        }
        var response = Response.redirect(to: Self.safe(values["next"]) ?? "\(PagePath.home)")
        response.setCookie(cookie)
        return response
    }

    @Sendable private func register(_ request: Request, _ context: PortalContext) async throws -> Response {
        let values = try await genuineForm(request)
        try await service.accounts.requirePasswords()
        let visitor = Registrant(isLocal: context.isLocal, setupCode: values.filled("setupCode"))
        do {
            let account = try await service.accounts.register(
                name: values["name"], email: values["email"], password: values["password"], as: visitor,
                from: context.host)
            var response = Response.redirect(to: Self.safe(values["next"]) ?? "\(PagePath.home)")
            response.setCookie(try await frame.identity.session(of: account))
            return response
        } catch let refusal as TenancyRefusal {
            var door = await registrationDoor(values, context)
            if refusal.isAboutSetupCode {
                door.form.note("the code is wrong, too old or of another portal", at: "setupCode")
            } else {
                door.form.note(refusal, subject: "email")
            }
            return try await show(door, request, status: .unprocessableContent)
        }
    }

    private func signOut(_ request: Request) async throws -> Response {
        guard let session = try await frame.identity.signedIn(request) else { return .redirect(to: AccountPath.signIn) }
        guard frame.identity.isGenuine(request, csrfToken: try await request.form()["csrf"], in: session) else {
            throw StaleForm()
        }
        var response = Response.redirect(to: AccountPath.signIn)
        response.setCookie(try await frame.identity.signOut(session))
        return response
    }

    /// The form of a visitor who has no session, after its CSRF check.
    func genuineForm(_ request: Request) async throws -> FormValues {
        let values = try await request.form()
        guard frame.identity.isGenuine(request, csrfToken: values["csrf"]) else { throw StaleForm() }
        return values
    }

    /// Returns `next` if it is a path of this portal, and nil if it would redirect to another site.
    static func safe(_ next: String) -> String? {
        let isOwn = next.hasPrefix("/") && !next.hasPrefix("//") && next.utf8.allSatisfy { (33...126).contains($0) }
        return isOwn && !next.contains("\\") ? next : nil
    }
}

extension FormField {
    fileprivate static func email(_ values: FormValues) -> FormField {
        FormField(name: "email", label: "Email", value: values["email"], input: "email", autocomplete: "username")
    }

    static func password(_ name: String, _ label: String, help: String = "", autocomplete: String) -> FormField {
        FormField(name: name, label: label, help: help, input: "password", autocomplete: autocomplete)
    }
}
