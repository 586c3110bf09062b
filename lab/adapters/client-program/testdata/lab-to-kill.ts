// Makes a client program hang, and waits to be killed by the test.
import { clientProgram } from '../client-program.ts';
import { handle, scriptedClient } from './handle.ts';

await clientProgram({ argv: scriptedClient, directory: '.' }).read(handle('token', 'n1'), 'hang');
