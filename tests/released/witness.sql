-- SPDX-License-Identifier: MIT
-- Creates the tables of the handler witness.c.  Nothing here is unique, so a second effect is a second row.
CREATE TABLE public.effect (
  position        bigint GENERATED ALWAYS AS IDENTITY,
  name            text NOT NULL,
  idempotency_key text,
  seen            bytea NOT NULL,
  body            bytea NOT NULL
);

-- Messages fail as their header `fault` says, until is_mended is set.
CREATE TABLE public.cause AS SELECT false AS is_mended;

-- Writes the effect and returns NULL, or returns the fault that the handler is to have.
CREATE FUNCTION public.witness(p_name text, p_fault text, p_idempotency_key text, p_seen bytea, p_body bytea)
RETURNS text LANGUAGE plpgsql SECURITY DEFINER AS $$
BEGIN
  IF p_fault IS NULL OR p_fault = 'once' OR (SELECT is_mended FROM public.cause) THEN
    INSERT INTO public.effect (name, idempotency_key, seen, body) VALUES (p_name, p_idempotency_key, p_seen, p_body);
    RETURN NULL;
  ELSIF p_fault = 'sql_error' THEN
    RAISE division_by_zero;
  ELSIF p_fault = 'hang' THEN
    PERFORM pg_sleep(3600);
  END IF;
  RETURN p_fault;
END $$;
