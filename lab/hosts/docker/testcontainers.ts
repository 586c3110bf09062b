/** The only module that loads Testcontainers, because `docker-settings.ts` must run first. */
import { restoreDockerSettings } from './docker-settings.ts';

export { GenericContainer, getContainerRuntimeClient, ImageName, StartupCheckStrategy } from 'testcontainers';
export { getAuthConfig } from 'testcontainers/build/container-runtime/auth/get-auth-config.js';

restoreDockerSettings();
