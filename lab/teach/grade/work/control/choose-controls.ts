/** Chooses the controls that need from the machine what a submission needs. */
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Manifest } from '../../../../formats/manifest.ts';
import { isStarterLanguage, toolchains } from '../../../../hosts/project/toolchains.ts';
import { copyOwnFiles } from '../../../../support/own-files.ts';
import { readSource, starterOf, type Starter } from '../../../sources/starters.ts';
import type { GradingCluster } from '../task.ts';
import type { ControlSubmission } from './control-submission.ts';
import { programControl } from './program-control.ts';

/**
 * @param folder has the submission's files. It is untrusted, and only read.
 * @param cluster where the submission runs
 */
export async function chooseControls(
  manifest: Manifest,
  folder: string,
  cluster: GradingCluster,
): Promise<ControlSubmission[]> {
  if (manifest.course !== undefined) return [courseControl(manifest)];
  const starter = await startedFrom(folder, manifest);
  if (cluster === 'docker')
    return starter !== undefined && (await hasImagesOf(starter, manifest, folder))
      ? [starterControl(starter)]
      : [await containerControl(manifest)];
  if (starter === undefined) return [await programControl(manifest, folder)];
  const { language } = starter;
  return [
    { ...starterControl(starter), ...(isStarterLanguage(language) && { toolchain: toolchains[language] }) },
    ...(manifest.command === starter.manifest.command ? [] : [await programControl(manifest, folder)]),
  ];
}

/** A file's name alone proves nothing, because many projects have a raft.go. */
async function startedFrom(folder: string, manifest: Manifest): Promise<Starter | undefined> {
  const starter = await starterOf(folder, manifest);
  if (starter === undefined || manifest.steps === true) return starter;
  return existsSync(join(folder, dirname(starter.source), 'plumbing')) ? starter : undefined;
}

async function hasImagesOf(starter: Starter, manifest: Manifest, folder: string): Promise<boolean> {
  const { dockerfile, buildImage } = manifest;
  if (dockerfile === undefined || buildImage !== starter.manifest.buildImage) return false;
  return (await readSource(folder, dockerfile)) === (await readSource(starter.folder, 'Dockerfile'));
}

function starterControl({ folder: own, manifest, language }: Starter): ControlSubmission {
  return {
    name: manifest.name?.replace(/^The/, 'the unchanged') ?? language,
    manifest,
    write: (folder) => copyOwnFiles(own, folder),
  };
}

/**
 * The toolchain is in the submission's own images, so the machine provides only the engine and the folder. The
 * reference node cannot serve, because an installed package cannot build its image.
 */
async function containerControl({ build, buildImage }: Manifest): Promise<ControlSubmission> {
  const { requireEngine } = await import('../../../../hosts/docker/engine.ts');
  const { nodeImage } = await import('../../../../hosts/docker/images/base-image.ts');
  const prints = 'the control has started';
  const dockerfile = `FROM ${await nodeImage(await requireEngine())}\nRUN echo ${prints} >/line\nCMD ["cat", "/line"]\n`;
  const runsFromCopy = { build: 'echo exit >program && chmod +x program && ./program', buildImage };
  return {
    name: 'a Dockerfile that prints a line',
    manifest: { name: 'control', dockerfile: 'Dockerfile', ...(build !== undefined && runsFromCopy) },
    prints,
    write: (folder) => writeFileSync(join(folder, 'Dockerfile'), dockerfile),
  };
}

/** The sample solution cannot serve, because an autograder's archive may be public. */
const emptyRaft = `package raft

import (
	"6.5840/labrpc"
	"6.5840/raftapi"
	"6.5840/tester1"
)

type Raft struct{}

func (rf *Raft) GetState() (int, bool)                      { return 0, false }
func (rf *Raft) Start(command interface{}) (int, int, bool) { return -1, -1, false }
func (rf *Raft) Snapshot(index int, snapshot []byte)        {}
func (rf *Raft) PersistBytes() int                          { return 0 }
func (rf *Raft) Kill()                                      {}

func Make(peers []*labrpc.ClientEnd, me int, persister *tester.Persister, applyCh chan raftapi.ApplyMsg) raftapi.Raft {
	return &Raft{}
}
`;

function courseControl({ buildImage }: Manifest): ControlSubmission {
  const course = 'src/raft1';
  return {
    name: "an empty Raft with the course's API",
    manifest: { name: 'control', course, buildImage },
    write(folder) {
      mkdirSync(join(folder, course), { recursive: true });
      writeFileSync(join(folder, course, 'raft.go'), emptyRaft);
    },
  };
}
