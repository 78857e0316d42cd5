# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=sh
# Follows finish.sh. It registers the Connect workers, and fills the Secrets for which their pods wait.
# WORKERS has a word TEAM=REGION for each.

[ -z "${WORKERS_TOKEN:-}" ] || export MYELIN_TOKEN="$WORKERS_TOKEN"

# Runs 'myelin worker prepare' with the given arguments. A standby takes no changes until it has taken over.
register_worker() {
    said=$({
        [ -n "${MYELIN_TOKEN:-}" ] || myelin portal accounts >/dev/null 2>&1 ||
            myelin portal login --email "$PORTAL_ADMIN" --password-file /etc/myelin/portal/password
    } 2>&1 && myelin worker prepare "$@" 2>&1) ||
        case $said in
            *"is a standby"*) ;;
            *) fail "$said" ;;
        esac
    echo "$said"
}

for worker in $WORKERS; do
    team=${worker%%=*}
    region=${worker#*=}
    name=$RELEASE-connect-$team
    folder=${TMPDIR:-/tmp}/$name
    set -- "$team" --url "https://$name.$NAMESPACE.svc:8083" ${region:+--region "$region"} \
        --bootstrap-servers "$RELEASE.$NAMESPACE.svc:9092" --registry-url "https://$RELEASE-registry.$NAMESPACE.svc:8081"
    # An upgrade that changes no worker needs no login at the portal.
    wish="$* $(cksum <"$MYELIN_CA")"
    known=$(myelin kubernetes read "$name" wish)
    [ "$known" != "$wish" ] || [ -n "${RESTORING:-}" ] || continue

    mkdir -m 700 "$folder"
    for file in key rest-password rest.pem; do myelin kubernetes read "$name" $file >"$folder/$file"; done
    wait_for register_worker "$@" --dir "$folder"
    [ -e "$folder/worker.properties" ] || continue
    openssl pkcs12 -export -in "$folder/rest.pem" -passout "file:$folder/rest-password" -out "$folder/rest.p12"
    set -- "wish=$wish" "rest.p12.base64=$(base64 "$folder/rest.p12")"
    for file in key rest-password rest.pem worker.properties; do set -- "$@" "$file=$(cat "$folder/$file")"; done
    myelin kubernetes secret "$name" --label app.kubernetes.io/name=myelin --label "app.kubernetes.io/instance=$RELEASE"
    myelin kubernetes remember "$name" "$@"
done
