/* The worker receives the compiled module with each command, and answers with progress and a result. */
import {runCommand} from './command.js';

onmessage = ({data: {module, command}}) => {
  try {
    postMessage({result: runCommand(module, command, progress => postMessage({progress}))});
  } catch (error) {
    postMessage({failure: `raftsim crashed: ${error.message}`});
  }
};
