import { serve } from "../serve.ts";
import { flood } from "./flood.ts";

await serve(flood({ sign: (message) => message, verify: () => true }));
