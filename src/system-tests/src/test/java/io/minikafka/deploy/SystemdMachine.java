package io.minikafka.deploy;

import java.nio.file.Path;

/** A container that boots systemd. It reaches only the test's other machines, by host name. */
record SystemdMachine(Docker docker, String host) {
  /** The files are copied into the working directory. */
  static SystemdMachine boot(Docker docker, String host, Path... files) throws Exception {
    // Docker's AppArmor profile forbids the mounts that systemd makes.
    docker.run(
        """
        docker network inspect $NAME || docker network create --internal $NAME
        docker run -dt --name $NAME-%1$s --hostname %1$s --network $NAME --network-alias %1$s \
          --cgroupns private --cap-add SYS_ADMIN --security-opt apparmor=unconfined \
          --tmpfs /run --tmpfs /run/lock %2$s
        """
            .formatted(host, docker.machineImage()));
    for (Path file : files) {
      docker.run("docker cp '%s' $NAME-%s:/root/".formatted(file, host));
    }
    var machine = new SystemdMachine(docker, host);
    machine.await("systemctl is-active multi-user.target");
    return machine;
  }

  String run(String script) throws Exception {
    return docker.run(exec(script));
  }

  void await(String script) throws Exception {
    docker.await(exec(script));
  }

  /** Waits until the unit's current process has logged a line that matches. */
  void awaitLog(String unit, String regex) throws Exception {
    await(
        "journalctl _SYSTEMD_INVOCATION_ID=$(systemctl show -P InvocationID %s) | grep -E '%s'"
            .formatted(unit, regex));
  }

  void reboot() throws Exception {
    docker.run("docker restart --signal RTMIN+3 -t 120 $NAME-" + host);
    await("systemctl is-active multi-user.target");
  }

  private String exec(String script) {
    return "docker exec $NAME-" + host + " " + Docker.shell(script);
  }
}
