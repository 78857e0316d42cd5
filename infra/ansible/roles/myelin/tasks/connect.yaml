# SPDX-License-Identifier: Apache-2.0
# Gives the team `worker.key` the Kafka Connect worker that `worker.value` describes.
- name: Check the worker's entry
  ansible.builtin.assert:
    that:
      - worker.key is match('[a-z][-a-z0-9]*$')
      - worker.value.host is defined
      - worker.value | list is subset(['host', 'port', 'region', 'heap', 'settings', 'env'])
    quiet: true

- name: Register the worker
  delegate_to: localhost
  become: false
  block:
    - name: Download Kafka Connect
      ansible.builtin.command:
        argv: ["{{ role_path }}/files/connect-fetch", "{{ myelin_connect_cache | expanduser }}"]
      when: myelin_connect_archive == ''
      register: myelin_download
      changed_when: "'downloading' in myelin_download.stderr"

    - name: Find the archive
      ansible.builtin.stat:
        path: "{{ (myelin_connect_archive or myelin_download.stdout) | expanduser | realpath }}"
      register: myelin_archive
      failed_when: not myelin_archive.stat.exists

    # The copies below tell whether anything is new.
    - name: Prepare the worker's files
      ansible.builtin.command: >-
        {{ myelin_tool | quote }} --profile {{ myelin_name | quote }} worker prepare {{ worker.key }}
        --url https://{{ worker.value.host }}:{{ worker.value.port | default(8083) }}
        --dir {{ (myelin_folder ~ '/connect/' ~ worker.key) | quote }}
        {{ '--region ' ~ worker.value.region | quote if worker.value.region is defined else '' }}
      changed_when: false

- name: Run the worker
  delegate_to: "{{ worker.value.host }}"
  vars:
    home: /opt/myelin-connect/{{ myelin_archive.stat.checksum }}
    folder: /etc/myelin-connect/{{ worker.key }}
    prepared: "{{ myelin_folder }}/connect/{{ worker.key }}"
    secrets: [worker.properties, rest.pem, rest-password]
    # A name that begins with "myelin-" would get the nodes' user.
    unit: connect-worker-{{ worker.key }}.service
  block:
    - name: Install Java and OpenSSL
      ansible.builtin.shell: |
        if command -v java && command -v openssl; then echo present
        elif command -v dnf; then dnf install -y java-21-openjdk-headless openssl
        else apt-get update && apt-get install -y default-jre-headless openssl
        fi
      environment: {DEBIAN_FRONTEND: noninteractive}
      register: myelin_java
      changed_when: "'present' not in myelin_java.stdout_lines"

    - name: Create the folders
      ansible.builtin.file:
        path: "{{ item.path }}"
        state: directory
        mode: "{{ item.mode }}"
      loop: [{path: "{{ home }}", mode: "0755"}, {path: "{{ folder }}", mode: "0700"}]

    # The script comes after the archive, so an interrupted run unpacks it again.
    - name: Unpack Kafka Connect
      ansible.builtin.unarchive:
        src: "{{ myelin_archive.stat.path }}"
        dest: "{{ home }}"
        extra_opts: [--no-same-owner]
        creates: "{{ home }}/start"

    - name: Install the script that starts it
      ansible.builtin.copy:
        src: connect-start
        dest: "{{ home }}/start"
        mode: "0755"

    - name: Install the worker's files
      ansible.builtin.copy:
        src: "{{ prepared }}/{{ item }}"
        dest: "{{ folder }}/{{ item }}"
        mode: "0600"
      loop: "{{ secrets }}"
      diff: false

    - name: Install the worker's variables
      ansible.builtin.template:
        src: connect-worker.env.j2
        dest: "{{ folder }}/env"
        mode: "0600"
      diff: false

    - name: Install the unit
      ansible.builtin.template:
        src: connect-worker.service.j2
        dest: /etc/systemd/system/{{ unit }}
        mode: "0644"

    - name: Start the worker, or restart it if its files have changed
      ansible.builtin.shell:
        chdir: "{{ folder }}"
        cmd: |
          set -e
          sums=$(sha256sum {{ secrets | join(' ') }} env {{ home }}/start /etc/systemd/system/{{ unit }})
          if systemctl is-active --quiet {{ unit }} && [ "$sums" = "$(cat started)" ]; then exit; fi
          systemctl daemon-reload
          systemctl enable {{ unit }}
          systemctl restart {{ unit }}
          echo "$sums" | tee started
      register: myelin_worker_start
      changed_when: myelin_worker_start.stdout != ''

- name: Wait until the portal reaches the worker
  ansible.builtin.command: "{{ myelin_tool | quote }} --profile {{ myelin_name | quote }} connector plugins {{ worker.key }}"
  delegate_to: localhost
  become: false
  register: myelin_plugins
  until: myelin_plugins is succeeded
  retries: "{{ myelin_timeout | int // 5 }}"
  delay: 5
  changed_when: false
