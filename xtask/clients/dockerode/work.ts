// The usual work of dockerode, against the manager in DOCKER_HOST.

import assert from "node:assert/strict";
import { PassThrough } from "node:stream";
import { text } from "node:stream/consumers";
import { test } from "node:test";
import { setTimeout } from "node:timers/promises";
import Docker from "dockerode";

assert.match(
  process.env.DOCKER_HOST ?? "",
  /^tcp:\/\/127\.0\.0\.1:/,
  "DOCKER_HOST must name `swarmlab serve`",
);
const docker = new Docker();

async function awaitRunning(count: number): Promise<void> {
  for (;;) {
    const tasks: { Status?: { State?: string } }[] = await docker.listTasks({
      filters: { service: ["web"] },
    });
    if (tasks.filter((task) => task.Status?.State === "running").length === count) return;
    await setTimeout(20);
  }
}

await test("swarm and nodes", async () => {
  assert.match((await docker.swarmInspect()).JoinTokens.Worker, /^SWMTKN-1-/);
  assert.equal((await docker.listNodes()).length, 3);
  const node = docker.getNode("swarm-worker1");
  const { Version, Spec } = await node.inspect();
  await node.update({ ...Spec, version: Version.Index, Labels: { disk: "ssd" } });
  assert.deepEqual((await node.inspect()).Spec.Labels, { disk: "ssd" });
});

await test("services with configs, secrets and networks", async () => {
  const secret = await docker.createSecret({ Name: "key", Data: btoa("hidden") });
  await docker.createConfig({ Name: "settings", Data: btoa("a=1") });
  assert.equal((await docker.listConfigs())[0]?.Spec?.Data, btoa("a=1"));
  await docker.createNetwork({ Name: "back", Driver: "overlay" });

  const File = { Name: "key", UID: "0", GID: "0", Mode: 0o444 };
  await docker.createService({
    Name: "web",
    Mode: { Replicated: { Replicas: 3 } },
    TaskTemplate: {
      ContainerSpec: { Image: "nginx", Secrets: [{ SecretID: secret.id, SecretName: "key", File }] },
      Networks: [{ Target: "back" }],
    },
  });
  await awaitRunning(3);
  await assert.rejects(docker.getSecret("key").remove(), { statusCode: 400 });

  const service = docker.getService("web");
  const { Version, Spec } = await service.inspect();
  await service.update({ ...Spec, version: Version.Index, Mode: { Replicated: { Replicas: 5 } } });
  await awaitRunning(5);

  await service.remove();
  await assert.rejects(service.inspect(), { statusCode: 404 });
});

await test("containers, volumes and exec", async () => {
  await text(await docker.pull("nginx:latest"));
  await docker.createVolume({ Name: "data" });
  const container = await docker.createContainer({ Image: "nginx", HostConfig: { Binds: ["data:/data"] } });
  await container.start();
  assert.equal((await container.inspect()).Mounts[0]?.Name, "data");

  const exec = await container.exec({ Cmd: ["cat"], AttachStdin: true, AttachStdout: true });
  const stream = await exec.start({ hijack: true, stdin: true });
  const output = new PassThrough();
  docker.modem.demuxStream(stream, output, process.stderr);
  stream.on("end", () => output.end()).end("hello\n");
  assert.equal(await text(output), "hello\n");
  assert.equal((await exec.inspect()).ExitCode, 0);

  await assert.rejects(docker.getVolume("data").remove(), { statusCode: 409 });
  await container.stop();
  await container.remove();
  await docker.getVolume("data").remove();
});
