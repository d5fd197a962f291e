# A deployment with Ansible's community.docker. A second run changes nothing. Not part of CI:
#   ansible-playbook -i localhost, -c local -e host=tcp://127.0.0.1:2375 playbook.yml
- hosts: all
  gather_facts: false
  module_defaults:
    group/community.docker.docker: {docker_host: "{{ host }}"}
  tasks:
    - community.docker.docker_swarm: {state: present, task_history_retention_limit: 3}
    - community.docker.docker_node: {hostname: swarm-worker1, labels: {disk: ssd}}
    - community.docker.docker_network: {name: back, driver: overlay, attachable: true}
    - community.docker.docker_volume: {name: cache}
    - community.docker.docker_secret: {name: key, data: hidden}
    - community.docker.docker_config: {name: settings, data: "a=1"}
    - community.docker.docker_swarm_service:
        name: web
        image: nginx:1.27
        replicas: 5
        networks: [back]
        env: {A: "1"}
        secrets: [{secret_name: key}]
        configs: [{config_name: settings, filename: /settings}]
        mounts: [{type: volume, source: data, target: /data}]
        publish: [{published_port: 8081, target_port: 80}]
        placement: {constraints: [node.labels.disk == ssd]}
        limits: {cpus: 0.5, memory: 64M}
        restart_config: {condition: on-failure, delay: 5s, max_attempts: 3}
        update_config: {parallelism: 2, order: start-first, max_failure_ratio: 0.2}
    - community.docker.docker_swarm_service_info: {name: web}
      register: web
      failed_when: web.service.Spec.Mode.Replicated.Replicas != 5
    - community.docker.docker_stack: {name: shop, compose: ["{{ playbook_dir }}/my-stack.yml"]}
    - community.docker.docker_container: {name: cache, image: "redis:7", volumes: ["cache:/data"]}
