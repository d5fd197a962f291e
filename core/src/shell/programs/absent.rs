//! Programs that tutorials use and that are out of scope, with what to do instead.

/// Each row has the names of programs, what they are, and what to do instead.
const ABSENT: [(&str, &str, &str); 13] = [
    (
        "add-apt-repository apk apt apt-cache apt-get apt-key dnf dpkg rpm yum yum-config-manager zypper pacman brew snap pip pip3 npm",
        "package managers are",
        "skip this step: curl, wget, ping and nslookup are there already",
    ),
    (
        "psql pg_dump mysql mysqldump mariadb mongo mongosh redis-cli sqlite3",
        "database clients are",
        "`nc -z HOST PORT` shows whether a database accepts connections",
    ),
    (
        "openssl ssh-keygen htpasswd",
        "keys, certificates and random data are",
        "any text will do as a secret: `echo TEXT | docker secret create NAME -`",
    ),
    (
        "base64 uuidgen pwgen",
        "encodings and random data are",
        "any text will do as a secret: `echo TEXT | docker secret create NAME -`",
    ),
    (
        "git",
        "repositories are",
        "clone it yourself; commands read the files in your current directory",
    ),
    (
        "dig drill host",
        "DNS tools other than nslookup are",
        "`nslookup NAME` asks the same resolver",
    ),
    (
        "ab hey wrk siege",
        "load generators are",
        "repeat `curl` in a loop, or give the scenario `traffic`",
    ),
    (
        "ufw firewall-cmd",
        "firewalls are",
        "skip this step: all ports are open; `partition`, `block-data` and `block-gossip` close those of the swarm",
    ),
    (
        "su useradd usermod groupadd newgrp",
        "users are",
        "skip this step: you are root",
    ),
    (
        "hostnamectl timedatectl setenforce modprobe",
        "the settings of a machine are",
        "skip this step; a scenario file gives machines their names and addresses",
    ),
    (
        "lsof netstat nmap ss telnet",
        "tools for sockets are",
        "`nc -zv HOST PORT` shows whether a port is open",
    ),
    (
        "journalctl",
        "the log of the engine is",
        "`docker events` and `timeline` show what has happened",
    ),
    (
        "brctl iptables ipvsadm nsenter tcpdump",
        "the networking of the kernel is",
        "`docker network inspect` shows a network",
    ),
];

/// More rows like those of [`ABSENT`], for machines only. In a container, these count as programs
/// of its image.
const ABSENT_ON_MACHINES: [(&str, &str, &str); 5] = [
    (
        "mount umount mkfs exportfs gluster",
        "file systems are",
        "to share data, use a volume with `type=nfs`",
    ),
    (
        "sysctl swapoff swapon ulimit umask",
        "the settings of the kernel are",
        "skip this step",
    ),
    (
        "shutdown poweroff halt",
        "switching a machine off this way is",
        "use `reboot`, or `systemctl stop docker` and `crash NODE`",
    ),
    (
        "pkill killall",
        "the processes of a machine are",
        "`kill-engine NODE` and `kill TASK` end the engine and a container",
    ),
    ("ln", "links are", "`cp` makes a copy"),
];

fn refusal(rows: &[(&str, &str, &str)], word: &str) -> Option<String> {
    let name = word.rsplit('/').next().unwrap_or(word);
    let (_, what, instead) = rows
        .iter()
        .find(|(names, ..)| names.split(' ').any(|it| it == name))?;
    Some(format!("{name}: {what} not simulated; {instead}"))
}

/// Why a program is not there, in one line, if it is left out on purpose.
pub(super) fn out_of_scope(word: &str) -> Option<String> {
    refusal(&ABSENT, word)
}

/// Why a program is not there on a machine, if it is left out on purpose.
pub(crate) fn machine_tool(word: &str) -> Option<String> {
    out_of_scope(word).or_else(|| refusal(&ABSENT_ON_MACHINES, word))
}

/// Why a program that does its work and ends is not there, if it is left out on purpose.
pub(crate) fn absent_tool(word: &str) -> Option<String> {
    let can_start_server = matches!(super::name_of(word), "npm" | "su");
    if can_start_server {
        None
    } else {
        out_of_scope(word)
    }
}
