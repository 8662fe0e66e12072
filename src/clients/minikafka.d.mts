export type Duration = number | string;
export type HeaderValue = string | Uint8Array | null;
export type Position = {
    partition: number;
    offset: number;
    /**
     * The queue's schedule, if the job waits there.
     */
    topic?: string;
    /**
     * The job's ID. That of a delayed job can `cancel` it.
     */
    id?: string;
    /**
     * True if an earlier send, or an earlier try of this one, has stored this ID.
     */
    duplicate?: boolean;
};
export type Counts = {
    waiting: number;
    running: number;
    retrying: number;
    failed: number;
    /**
     * The delayed and recurring jobs. Of many thousands, it can be a lower bound.
     */
    delayed: number;
    /**
     * Present while a limit keeps new jobs waiting.
     */
    stopped?: {
        code: string;
        reason: string;
        fix: string;
    };
};
export type QueueOptions = {
    /**
     * Logs in with `password`. The URL can hold both instead.
     */
    user?: string;
    password?: string;
    /**
     * A bearer token, or a function that returns the current one.
     */
    token?: string | (() => string | Promise<string>);
    /**
     * The certificates to trust, as PEM text.
     */
    ca?: string | Buffer;
    /**
     * A client certificate, as PEM text.
     */
    cert?: string | Buffer;
    /**
     * The private key of `cert`, as PEM text.
     */
    key?: string | Buffer;
    /**
     * Learns of failed jobs, lost locks and retries. The default prints them.
     */
    onError?: (error: unknown, job?: Job) => unknown;
};
export type JobOptions = {
    /**
     * Stores the job once within up to an hour. With `at`, it replaces the delayed job with this ID instead.
     */
    id?: string;
    /**
     * Jobs with the same key or ID are stored in the order of their calls.
     */
    key?: string | Uint8Array;
    /**
     * An object, a Map or a Headers.
     */
    headers?: Record<string, HeaderValue> | Iterable<readonly [string, HeaderValue]>;
    /**
     * The due time: a date, or a delay such as "+1d". Without a key or ID, the job gets a random ID.
     */
    at?: Date | string;
};
export type WaitOptions = {
    /**
     * Ends the wait and the retries. A request in flight can still store the job.
     */
    timeout?: Duration;
    /**
     * Does the same when it aborts.
     */
    signal?: AbortSignal;
};
export type SendOptions = JobOptions & WaitOptions;
export type Recurrence = {
    /**
     * Five fields, such as "0 6 * * mon-fri", or a name such as "@daily".
     */
    cron: string;
    /**
     * A time zone, such as "Europe/Berlin". The default is UTC.
     */
    zone?: string;
};
export type RepeatOptions = Recurrence & Pick<JobOptions, "headers"> & WaitOptions;
export type WorkOptions = {
    /**
     * How many jobs run at once. The default is 1.
     */
    concurrency?: number;
    /**
     * When a job's signal aborts, and its attempt fails. The default is "30m", and Infinity turns it off.
     */
    timeout?: Duration;
    /**
     * Stops the worker, as SIGTERM and SIGINT do.
     */
    signal?: AbortSignal;
    /**
     * How long running jobs can take after a stop. The default of 8 s fits into `docker stop`.
     */
    graceMs?: number;
};
/**
 * A topic of jobs. It needs no closing, because idle connections do not keep the process alive.
 *
 * @template [T=any] The type of the jobs' values.
 */
export declare class Queue<T = any> {
    #private;
    /**
     * @param {string | string[]} url The broker's HTTP port, or those of a cluster's brokers.
     * @param {string} topic
     * @param {QueueOptions} [options]
     */
    constructor(url: string | string[], topic: string, options?: QueueOptions);
    /**
     * Stores a job, and resolves when it is fsynced. Concurrent calls share requests.
     * A retry after a lost response can store a job twice, unless it has an `id`.
     *
     * @param {T} value A string is sent as text, bytes as they are, and anything else as JSON.
     * @param {SendOptions} [options]
     * @returns {Promise<Position>}
     */
    send(value: T, options?: SendOptions): Promise<Position>;
    /**
     * Registers a recurring job, or replaces the one with this ID. That neither loses nor adds a run, so
     * every process can do it at each start.
     *
     * @param {string} id
     * @param {T} value
     * @param {RepeatOptions} options
     * @returns {Promise<Position>}
     */
    repeat(id: string, value: T, options: RepeatOptions): Promise<Position>;
    /**
     * Cancels the delayed or recurring job with this ID or key, if there is one. A job that is due can still run.
     *
     * @param {string | Uint8Array} id
     * @param {WaitOptions} [options]
     * @returns {Promise<Position>}
     */
    cancel(id: string | Uint8Array, options?: WaitOptions): Promise<Position>;
    /**
     * Counts a group's jobs in this topic. It retries for 5 s.
     *
     * @param {string} [group] The default is the topic's name.
     * @returns {Promise<Counts>}
     */
    counts(group?: string): Promise<Counts>;
    work(handler: (job: Job<T>) => unknown, options?: WorkOptions): Promise<void>;
    work(group: string, handler: (job: Job<T>) => unknown, options?: WorkOptions): Promise<void>;
}
export type WirePair = {
    key?: string | null;
    keyBase64?: string;
    value?: string | null;
    valueBase64?: string;
};
export type WireJob = WirePair & Position & {
    receipt: string;
    attempt: number;
    timestamp: number;
    headers?: WirePair[];
};
/**
 * One attempt at a job. A key or header is a Buffer only if it is not UTF-8.
 *
 * @template [T=any] The type of its value.
 */
export declare class Job<T = any> {
    #private;
    key: string | Buffer<ArrayBuffer> | null;
    partition: number;
    offset: number;
    /** 1 for the first attempt. */
    attempt: number;
    /**
     * Builds a job for a handler's unit test.
     *
     * @template T
     * @param {T} value
     * @param {Pick<JobOptions, "id" | "key" | "headers"> & {attempt?: number}} [options]
     * @returns {Job<T>}
     */
    static of<T>(value: T, options?: Pick<JobOptions, "id" | "key" | "headers"> & {
        attempt?: number;
    }): Job<T>;
    /** @param {WireJob} wire */
    constructor(wire: WireJob);
    /** The ID that the job was sent with, or null. That of a delayed or recurring job is its `key` instead. */
    get id(): string | null;
    /** When the job was sent or became due. */
    get timestamp(): Date;
    /** @returns {Record<string, string | Buffer | null>} */
    get headers(): Record<string, string | Buffer | null>;
    /**
     * Aborts when the handler should stop: the job has timed out, or this worker no longer holds it.
     *
     * @returns {AbortSignal}
     */
    get signal(): AbortSignal;
    /** The exact value. A null value is empty. */
    bytes(): Buffer<ArrayBuffer>;
    text(): string;
    /** @returns {T} */
    json(): T;
}
/** A handler throws this to fail its job without another attempt. */
export declare class Reject extends Error {
    name: string;
}
/** A handler throws this to run its job again later. That uses no attempt. */
export declare class Snooze extends Error {
    /** @readonly */
    readonly delayMs: number;
    name: string;
    /** @param {Duration} delay At most 24 hours. */
    constructor(delay: Duration);
}
/** A refusal by the broker, or a failure to reach it. */
export declare class QueueError extends Error {
    /** The HTTP status, if there was a response. */
    status: number | undefined;
    name: string;
    /**
     * @param {string} message
     * @param {{status?: number, cause?: unknown}} [options]
     */
    constructor(message: string, options?: {
        status?: number;
        cause?: unknown;
    });
}
export type EncodedJob = {
    json: string;
    bytes: number;
    /**
     * The broker stores each kind in another way, so a batch has only one.
     */
    kind: "immediate" | "delayed" | "recurring";
    /**
     * Its ID and its key. A schedule treats them alike.
     */
    names: string[];
    id?: string;
};
export type Run = {
    job: Job;
    receipt: string;
    /**
     * False once the job has an outcome, or its lock is gone.
     */
    isHeld: boolean;
    /**
     * The lock's first duration.
     */
    lockMs: number;
    /**
     * When the lock was taken or last renewed.
     */
    lockedAt: number;
    renewal: "none" | "pending" | "refused";
    /**
     * When it times out.
     */
    deadline: number;
    /**
     * Set when it has timed out.
     */
    timeoutError?: QueueError;
};
export type Update = {
    action: "accept" | "release" | "reject" | "return" | "renew";
    run: Run;
    error?: string;
    delayMs?: number;
};
export type Reply = {
    origin: string;
    /**
     * 0 if there was no valid response.
     */
    status: number;
    /**
     * Whether it is from minikafka, and not from a proxy.
     */
    isOwn?: boolean;
    /**
     * Whether it has the header with which minikafka marks its responses.
     */
    isMarked?: boolean;
    body?: any;
    retryAfterMs?: number;
    /**
     * Why there was no valid response.
     */
    cause?: any;
};
