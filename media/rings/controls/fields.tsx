import type { ComponentChildren, ComponentProps } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import type { OptionValue } from '../../../src/domain/rings/placement/types';
import type { RingOption } from '../../../src/protocol/ring';
import { useRing } from '../state/context';

/** Each saved value is an edit to the ring's file, so saving waits for a pause in the typing. */
export const TYPING_PAUSE_MS = 300;

/** Controls with user input that the host has not echoed back yet. */
const dirty = new WeakSet<EventTarget>();
document.addEventListener('input', ({ target }) => target && dirty.add(target));

/**
 * Returns a `ref` that keeps a control in sync with a value from the host. Snapshots can arrive at
 * any time, so a plain `value` prop would overwrite what the user is typing.
 *
 * @param value `undefined` leaves the control unchanged.
 */
export function useHostValue<T extends HTMLInputElement | HTMLSelectElement | HTMLTextAreaElement>(
  value: string | number | undefined,
) {
  const ref = useRef<T>(null);
  useLayoutEffect(() => {
    const control = ref.current;
    if (!control || value === undefined) return;

    const isSame = control.value === String(value);
    if (!isSame && dirty.has(control) && control === document.activeElement) return;
    dirty.delete(control);
    if (!isSame) control.value = String(value);
  }, [value, useRing().snapshot]);
  return ref;
}

/** A control with its label. */
export function LabeledControl(props: { label: string; children: ComponentChildren }) {
  return (
    <label class="field">
      <span class="note">{props.label}</span>
      {props.children}
    </label>
  );
}

interface CheckboxProps {
  readonly label: string;
  readonly checked: boolean;
  readonly onChange: (checked: boolean) => void;
  readonly id?: string;
  readonly title?: string;
}

export function Checkbox({ label, onChange, ...props }: CheckboxProps) {
  return (
    <label class="check">
      <input
        type="checkbox"
        {...props}
        onChange={(event) => onChange(event.currentTarget.checked)}
      />
      <span>{label}</span>
    </label>
  );
}

/** The `<option>` elements of a `<select>`. */
export function SelectOptions({ items }: { items: readonly { id: string; label: string }[] }) {
  return items.map(({ id, label }) => (
    <option key={id} value={id}>
      {label}
    </option>
  ));
}

type InputProps = Pick<
  ComponentProps<'input'>,
  'id' | 'title' | 'min' | 'max' | 'step' | 'maxLength' | 'placeholder' | 'onInput'
>;

interface ValueProps<T> {
  /** The host's value; see `useHostValue`. */
  readonly value: T | undefined;
  /** Called when the user commits a valid value. */
  readonly onChange?: (value: T) => void;
}

export function TextInput({ value, onChange, ...props }: InputProps & ValueProps<string>) {
  const ref = useHostValue<HTMLInputElement>(value);
  return (
    <input
      type="text"
      {...props}
      ref={ref}
      onChange={(event) => onChange?.(event.currentTarget.value)}
    />
  );
}

/** Doesn't report an empty or out-of-range value. */
export function NumberInput({ value, onChange, ...props }: InputProps & ValueProps<number>) {
  const ref = useHostValue<HTMLInputElement>(value);
  const commit = (input: HTMLInputElement): void => {
    if (onChange && input.reportValidity() && input.value !== '') onChange(input.valueAsNumber);
  };

  return (
    <input type="number" {...props} ref={ref} onChange={(event) => commit(event.currentTarget)} />
  );
}

interface SelectProps extends ValueProps<string> {
  readonly id?: string;
  readonly title?: string;
  readonly 'aria-label'?: string;
  readonly children: ComponentChildren;
}

export function Select({ value, onChange, ...props }: SelectProps) {
  const ref = useHostValue<HTMLSelectElement>(value);
  return (
    <select {...props} ref={ref} onChange={(event) => onChange?.(event.currentTarget.value)} />
  );
}

interface OptionControlsProps {
  /** Localized labels by option. Without one, an option has its name in the program's own config. */
  readonly titles?: Readonly<Record<string, string>> | undefined;
  /** The accessible name of the group. */
  readonly label: string;
  readonly options: readonly RingOption[];
  /** Whether a pause in the typing also commits a value. */
  readonly isLive?: boolean;
  readonly onChange: (name: string, value: OptionValue) => void;
}

/** One control for each option of a preset. */
export function OptionControls({
  label,
  options,
  titles,
  isLive = false,
  onChange,
}: OptionControlsProps) {
  if (options.length === 0) return null;
  return (
    <div class="controls options" role="group" aria-label={label}>
      {options.map((option) => (
        <OptionControl
          key={option.name}
          {...option}
          name={titles?.[option.name] ?? option.name}
          isLive={isLive}
          onChange={(value) => onChange(option.name, value)}
        />
      ))}
    </div>
  );
}

function OptionControl(
  props: RingOption & { isLive: boolean; onChange: (value: OptionValue) => void },
) {
  const { name, help, values, value, minimum, maximum, isLive, onChange } = props;
  const timer = useRef<number>(undefined);
  useLayoutEffect(() => () => clearTimeout(timer.current), []);
  const follow = ({ currentTarget: input }: { currentTarget: HTMLInputElement }): void => {
    clearTimeout(timer.current);
    // A half-typed value would replace the picture with an error, so it waits for Enter.
    const placeholders = String(props.default).match(/\{\w+\}/g) ?? [];
    const isComplete = placeholders.every((it) => input.value.split(it).length === 2);
    if (!isLive || !isComplete || input.value === '' || !input.validity.valid) return;

    const typed = typeof value === 'number' ? input.valueAsNumber : input.value;
    timer.current = window.setTimeout(() => onChange(typed), TYPING_PAUSE_MS);
  };

  if (typeof value === 'boolean') {
    return <Checkbox label={name} title={help} checked={value} onChange={onChange} />;
  }

  return (
    <LabeledControl label={name}>
      {values ? (
        <Select title={help} value={String(value)} onChange={onChange}>
          <SelectOptions items={values.map((id) => ({ id, label: id }))} />
        </Select>
      ) : typeof value === 'number' ? (
        <NumberInput
          title={help}
          min={minimum}
          max={maximum}
          step={1}
          onInput={follow}
          value={value}
          onChange={onChange}
        />
      ) : (
        <TextInput title={help} value={value} onInput={follow} onChange={onChange} />
      )}
    </LabeledControl>
  );
}
