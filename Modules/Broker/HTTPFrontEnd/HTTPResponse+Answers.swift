// SPDX-License-Identifier: Apache-2.0

internal import HTTPEvents
internal import Transport

extension HTTPResponse {
    init(_ answer: EventAnswer) {
        self.init(status: answer.status, contentType: "application/json", body: answer.body)
        if answer.status == 503 { headers["retry-after"] = "1" }
    }

    init(_ refusal: EventRefusal, to request: HTTPRequest) {
        self.init(EventAnswer(refusing: refusal, EventRoute.form(of: request.path)))
        // A browser would ask the page's visitor for a password.
        if refusal.status == 401, request.page == nil {
            headers["www-authenticate"] = "Basic realm=\"myelin\", charset=\"UTF-8\""
        }
    }
}
