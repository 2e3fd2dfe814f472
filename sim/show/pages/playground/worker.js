/* The worker receives the compiled module with each command, and answers with progress, lines of output and a result. */
import {runCommand} from './command.js';

onmessage = ({data: {module, command, wantsLines}}) => {
  try {
    const onLine = wantsLines ? line => postMessage({line}) : null;
    postMessage({result: runCommand(module, command, progress => postMessage({progress}), onLine)});
  } catch (error) {
    postMessage({failure: `raftsim crashed: ${error.message}`});
  }
};
