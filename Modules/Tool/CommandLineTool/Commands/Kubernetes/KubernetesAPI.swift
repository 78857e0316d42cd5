// SPDX-License-Identifier: Apache-2.0

import Foundation
import HTTPCalls
import Text
import Transport

/// The API server of the Kubernetes cluster in which the tool runs, called as the pod's service account.
struct KubernetesAPI {
    private static let accountFolder = "/var/run/secrets/kubernetes.io/serviceaccount"
    /// Argo CD takes a Secret with the release's label for a leftover of the chart, and would delete it.
    private static let protection: JSONValue = [
        "argocd.argoproj.io/compare-options": "IgnoreExtraneous",
        "argocd.argoproj.io/sync-options": "Prune=false,Delete=false",
    ]

    private let url: String
    let namespace: String
    private let client: HTTPClient

    init(in context: CommandEnvironment) throws {
        guard let host = context.environment["KUBERNETES_SERVICE_HOST"],
            let port = context.environment["KUBERNETES_SERVICE_PORT"]
        else { throw Failure("this command runs only in a pod: KUBERNETES_SERVICE_HOST or its port is not set") }
        url = "https://\(host.contains(":") ? "[\(host)]" : host):\(port)"
        namespace = try Self.account("namespace")
        client = HTTPClient(tls: try Login(ca: Self.accountFolder + "/ca.crt").tls())
    }

    /// - Returns: nil if the node has no zone.
    func zone(ofNode name: String) async throws -> String? {
        guard let node = try await find("api/v1/nodes/\(name)") else { throw Failure("there is no node \(name)") }
        return node["metadata"]?["labels"]?["topology.kubernetes.io/zone"]?.stringValue
    }

    /// The texts of a Secret by their keys; nil if there is no such Secret.
    func secret(_ name: String) async throws -> [String: String]? {
        guard let secret = try await find("\(secretsPath)/\(name)") else { return nil }
        guard case .object(let members)? = secret["data"] else { return [:] }
        var texts: [String: String] = [:]
        for member in members {
            guard let bytes = member.value.stringValue.flatMap({ Data(base64Encoded: $0) }) else {
                throw Failure("\(member.name) of the Secret \(name) is not valid Base64")
            }
            texts[member.name] = SavedText.decodeASCII([UInt8](bytes))
        }
        return texts
    }

    /// Fails if the Secret exists, so two callers cannot overwrite each other's keys.
    func createSecret(_ name: String, _ texts: [String: String], labels: [String: String]) async throws {
        let metadata = Self.object([
            "name": .string(name), "labels": Self.object(labels.mapValues(JSONValue.string)),
            "annotations": Self.protection,
        ])
        let body = Self.object(["metadata": metadata, "data": Self.object(texts.mapValues(Self.encoded))])
        _ = try await call("POST", secretsPath, body)
    }

    /// Sets the given keys, and removes those whose text is nil.
    func changeSecret(_ name: String, _ texts: [String: String?]) async throws {
        let data = Self.object(texts.mapValues { $0.map(Self.encoded) ?? JSONValue.null })
        _ = try await call("PATCH", "\(secretsPath)/\(name)", Self.object(["data": data]))
    }

    /// Keeps Argo CD from deleting a Secret that an earlier release has created.
    ///
    /// A Secret without the release's label is left as it is, because an operator has supplied it.
    func protectSecret(_ name: String) async throws {
        let path = "\(secretsPath)/\(name)"
        guard try await find(path)?["metadata"]?["labels"]?["app.kubernetes.io/instance"] != nil else { return }
        _ = try await call("PATCH", path, ["metadata": ["annotations": Self.protection]])
    }

    private var secretsPath: String { "api/v1/namespaces/\(namespace)/secrets" }

    func find(_ path: String) async throws -> JSONValue? {
        guard let body = try await call("GET", path, nil) else { return nil }
        return try JSONValue(parsing: body)
    }

    /// - Returns: The response's body; nil if a GET finds nothing.
    func call(_ method: String, _ path: String, _ body: JSONValue?) async throws -> [UInt8]? {
        guard let location = HTTPLocation("\(url)/\(path)") else { throw Failure("\(url)/\(path) is not a valid URL") }
        // The kubelet replaces the token, and a rolling restart can outlast it.
        let token = try Self.account("token")
        let headers = [
            "accept": "application/json", "authorization": "Bearer \(token)",
            "content-type": method == "PATCH" ? "application/merge-patch+json" : "application/json",
        ]
        let response: HTTPResponse
        do {
            response = try await client.send(
                method, location, headers: headers, body: body.map { Array($0.text.utf8) } ?? [],
                isIdempotent: method != "POST")
        } catch let error where !(error is CancellationError) {
            throw Failure("the API server at \(url) is unavailable: \(error)")
        }
        if (200..<300).contains(response.status) { return response.body }
        if method == "GET", response.status == 404 { return nil }
        let cause = (try? JSONValue(parsing: response.body))?["message"]?.stringValue ?? "status \(response.status)"
        throw Failure("the API server refuses \(method) /\(path): \(cause)")
    }

    private static func account(_ file: String) throws -> String {
        do {
            return try String(contentsOfFile: "\(accountFolder)/\(file)", encoding: .utf8)
                .trimmingCharacters(in: .whitespacesAndNewlines)
        } catch {
            throw Failure("\(accountFolder)/\(file) cannot be read: \(reason(error))")
        }
    }

    private static func encoded(_ text: String) -> JSONValue { .string(Data(text.utf8).base64EncodedString()) }

    private static func object(_ members: [String: JSONValue]) -> JSONValue {
        .object(members.sorted { $0.key < $1.key }.map { JSONMember($0.key, $0.value) })
    }
}
