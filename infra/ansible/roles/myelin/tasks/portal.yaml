# SPDX-License-Identifier: Apache-2.0
# The first account that registers administers the portal. It needs a setup code, which the cluster gives to a super user.
- name: Claim the portal
  delegate_to: localhost
  become: false
  run_once: true
  when: (myelin_folder ~ '/admin/portal-claimed') is not exists
  vars: &account
    tool: "{{ myelin_tool | quote }} --profile {{ myelin_name | quote }}"
    account: --email {{ myelin_administrator | quote }} --password-file {{ (myelin_folder ~ '/admin/portal-password') | quote }}
    claim: '{{ tool }} portal register --setup-code "$({{ tool }} portal setup-code)" {{ account }}'
  block:
    # An interrupted run may have registered already.
    - name: Register the administrator
      ansible.builtin.shell: "{{ claim }} || {{ tool }} portal login {{ account }}"

    # Only an administrator may list the accounts.
    - name: Make sure that nobody registered earlier
      ansible.builtin.command: "{{ tool }} portal accounts"
      changed_when: false

    - name: Create the initial tenants and topics
      ansible.builtin.command:
        cmd: "{{ tool }} apply -f {{ (myelin_folder ~ '/admin/initial.yaml') | quote }}"
        removes: "{{ myelin_folder }}/admin/initial.yaml"

    - name: Remember that the portal has its administrator
      ansible.builtin.copy:
        content: ""
        dest: "{{ myelin_folder }}/admin/portal-claimed"
        mode: "0600"

- name: Claim a portal whose accounts have not been restored
  delegate_to: localhost
  become: false
  run_once: true
  when: myelin_restore | bool
  vars: *account
  ansible.builtin.shell: "{{ claim }}"
  register: myelin_claim
  changed_when: myelin_claim.rc == 0
  failed_when: myelin_claim.rc != 0 and myelin_claim.stderr is not search('registration is closed|there is account .* already|is a standby')
