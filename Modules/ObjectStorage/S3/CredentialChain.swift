// SPDX-License-Identifier: Apache-2.0

internal import Foundation
public import HTTPCalls
internal import Primitives
internal import Text
internal import Transport

public struct S3Credentials: Hashable, Sendable, CustomStringConvertible {
    package let keyID, secretKey: String
    package let sessionToken: String?

    package init?(keyID: String?, secretKey: String?, sessionToken: String? = nil) {
        guard let keyID, let secretKey else { return nil }
        (self.keyID, self.secretKey, self.sessionToken) = (keyID, secretKey, sessionToken)
    }

    /// Without the secrets, in case it ends up in a message.
    public var description: String { keyID }
}

/// Finds credentials where Amazon's tools do, in their order, and finds them again before they can expire.
public actor CredentialChain {
    /// Temporary credentials are handed out with at least five minutes left.
    private static let renewal = Duration.seconds(120)
    /// A store that keeps refusing must not cause a look-up for each request.
    private static let pause = Duration.seconds(5)

    private let variables: [String: String]
    private let region: String
    private let instanceMetadata: HTTPLocation?
    private let client: HTTPClient
    private var lookUp: Task<Result<S3Credentials, ObjectStoreFault>, Never>?
    private var lookedUpAt = ContinuousClock.now
    private var isDoubted = false

    /// - Parameter variables: The process's environment.
    /// - Parameter instanceMetadata: The service to ask last; nil asks none.
    public init(variables: [String: String], region: String, instanceMetadata: HTTPLocation?, client: HTTPClient) {
        self.variables = variables.filter { !$0.value.isEmpty }
        (self.region, self.instanceMetadata, self.client) = (region, instanceMetadata, client)
    }

    package func current() async throws(ObjectStoreFault) -> S3Credentials {
        if lookUp == nil || lookedUpAt + (isDoubted ? Self.pause : Self.renewal) < .now {
            let previous = lookUp
            (lookedUpAt, isDoubted) = (.now, false)
            lookUp = Task { await renew(after: await previous?.value) }
        }
        guard let lookUp else { preconditionFailure("no look-up has begun") }
        return try await lookUp.value.get()
    }

    /// The store has refused a request, perhaps because the credentials were replaced.
    func doubt() { isDoubted = true }

    /// A failure keeps the previous credentials, which may hold for another hour.
    private func renew(
        after previous: Result<S3Credentials, ObjectStoreFault>?
    ) async -> Result<S3Credentials, ObjectStoreFault> {
        do {
            return .success(try await find())
        } catch {
            isDoubted = true
            if case .success(let credentials) = previous { return .success(credentials) }
            return .failure(error)
        }
    }

    private func find() async throws(ObjectStoreFault) -> S3Credentials {
        if let found = Self.credentials(in: { variables[$0.uppercased()] }) { return found }
        if let file = variables["AWS_WEB_IDENTITY_TOKEN_FILE"], let role = variables["AWS_ROLE_ARN"] {
            return try await assume(role, withToken: try Self.text(of: file))
        }
        let file = variables["AWS_SHARED_CREDENTIALS_FILE"] ?? "\(variables["HOME"] ?? "")/.aws/credentials"
        let profile = variables["AWS_PROFILE"] ?? "default"
        if FileManager.default.fileExists(atPath: file) {
            let entries = Self.entries(of: profile, in: try Self.text(of: file))
            if let found = Self.credentials(in: { entries[$0] }) { return found }
        }
        if let instanceMetadata { return try await ask(instanceMetadata) }
        throw ObjectStoreFault(
            .refused,
            "there are no credentials for the store: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or "
                + "AWS_WEB_IDENTITY_TOKEN_FILE and AWS_ROLE_ARN, or put the profile '\(profile)' into \(file)")
    }

    // MARK: Variables and files

    private static func credentials(in value: (String) -> String?) -> S3Credentials? {
        S3Credentials(
            keyID: value("aws_access_key_id"), secretKey: value("aws_secret_access_key"),
            sessionToken: value("aws_session_token"))
    }

    private static func text(of file: String) throws(ObjectStoreFault) -> String {
        guard let data = FileManager.default.contents(atPath: file) else {
            throw ObjectStoreFault(.refused, "\(file) cannot be read")
        }
        return SavedText.decodeASCII(Array(data)).trimmingCharacters(in: .newlines)
    }

    /// The entries of one section of an INI file, by lowercase name.
    private static func entries(of profile: String, in text: String) -> [String: String] {
        let lines = text.split(separator: "\n").drop { $0 != "[\(profile)]" }.dropFirst().prefix { !$0.hasPrefix("[") }
        let pairs = lines.map { $0.split(separator: "=", maxSplits: 1).map { $0.trimmingCharacters(in: .whitespaces) } }
        return Dictionary(pairs.filter { $0.count == 2 }.map { ($0[0].lowercased(), $0[1]) }) { $1 }
    }

    // MARK: Services

    /// AssumeRoleWithWebIdentity of the Security Token Service.
    private func assume(_ role: String, withToken token: String) async throws(ObjectStoreFault) -> S3Credentials {
        let service = variables["AWS_ENDPOINT_URL_STS"] ?? "https://sts.\(S3Store.domain(of: region))"
        let form = [
            ("Action", "AssumeRoleWithWebIdentity"), ("Version", "2011-06-15"), ("RoleArn", role),
            ("RoleSessionName", variables["AWS_ROLE_SESSION_NAME"] ?? "myelin"), ("WebIdentityToken", token),
        ]
        let headers = ["content-type": "application/x-www-form-urlencoded"]
        let answer = XMLElements(try await call("POST", service, headers, body: form.formEncoded))
        return try Self.credentials(from: service, tokenName: "SessionToken") { answer[$0] }
    }

    /// Version 2 of the instance metadata service.
    private func ask(_ service: HTTPLocation) async throws(ObjectStoreFault) -> S3Credentials {
        let root = "\(service.usesTLS ? "https" : "http")://\(service.server)/latest"
        let token = try await call("PUT", "\(root)/api/token", ["x-aws-ec2-metadata-token-ttl-seconds": "60"])
        let headers = ["x-aws-ec2-metadata-token": String(decoding: token, as: UTF8.self)]
        let roles = "\(root)/meta-data/iam/security-credentials/"
        let role = String(decoding: try await call("GET", roles, headers), as: UTF8.self).prefix { !$0.isNewline }
        let answer = try? JSONValue(parsing: try await call("GET", roles + String(role).formEncoded, headers))
        return try Self.credentials(from: roles, tokenName: "Token") { answer?[$0]?.stringValue }
    }

    private static func credentials(
        from service: String, tokenName: String, _ value: (String) -> String?
    ) throws(ObjectStoreFault) -> S3Credentials {
        let found = S3Credentials(
            keyID: value("AccessKeyId"), secretKey: value("SecretAccessKey"), sessionToken: value(tokenName))
        guard let found else { throw ObjectStoreFault(.refused, "\(service) gave no credentials") }
        return found
    }

    private func call(
        _ method: String, _ url: String, _ headers: [String: String], body: String = ""
    ) async throws(ObjectStoreFault) -> [UInt8] {
        guard let location = HTTPLocation(url) else { throw ObjectStoreFault(.refused, "'\(url)' is not a valid URL") }
        let (request, response): (String, HTTPResponse)
        request = "\(method) \(url)"
        do {
            response = try await client.send(method, location, headers: headers, body: Array(body.utf8))
        } catch {
            throw ObjectStoreFault(failureOf: request, error)
        }
        try S3Answer(request: request, status: response.status, body: SharedBytes(response.body)).require([200])
        return response.body
    }
}
