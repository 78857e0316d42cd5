# SPDX-License-Identifier: Apache-2.0
# Nothing here starts or restarts a node.
- name: Install the release
  when: myelin_package != ''
  vars:
    is_rpm: "{{ myelin_package.endswith('.rpm') }}"
    file: /var/cache/myelin.{{ 'rpm' if is_rpm else 'deb' }}
  block:
    - name: Copy the package
      ansible.builtin.copy:
        src: "{{ myelin_package | expanduser | realpath }}"
        dest: "{{ file }}"
        mode: "0644"

    - name: Install the package
      ansible.builtin.command: "{{ 'dnf install -y' if is_rpm else 'apt-get install -y --allow-downgrades' }} {{ file }}"
      environment: {DEBIAN_FRONTEND: noninteractive, LC_ALL: C}
      register: myelin_installation
      changed_when: myelin_installation.stdout is not search('already the newest version|Nothing to do')

- name: Prepare the volume of the journals
  ansible.builtin.include_tasks: journal.yaml
  loop: "{{ myelin_nodes | selectattr('role', '==', 'broker') | map(attribute='id') | list }}"
  vars:
    file: "{{ myelin_folder }}/hosts/{{ inventory_hostname }}/broker-{{ item }}.yaml"
    journal: "{{ (lookup('ansible.builtin.file', file) | from_yaml).get('myelin.journal.dir', '') }}"
  when: journal != ''

# Running nodes load new certificates at once, so no machine gets its files until those of all have passed.
- name: Check the settings and certificates
  myelin_settings: &settings
    nodes: "{{ myelin_nodes }}"
    files: "{{ dict(paths | map('basename') | zip(query('ansible.builtin.file', *paths, rstrip=false))) }}"
  vars: &paths
    paths: "{{ query('ansible.builtin.fileglob', myelin_folder ~ '/hosts/' ~ inventory_hostname ~ '/*') }}"
  check_mode: true
  changed_when: false

- name: Install the settings and certificates
  myelin_settings: *settings
  vars: *paths
  register: myelin_machine
